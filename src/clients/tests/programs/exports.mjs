// Prints what the Node client exports at run time, one fact per line. interfaces.py compares it with the releases.
import * as flomd from '../../node/src/index.js';

for (const [name, value] of Object.entries(flomd)) {
  if (typeof value !== 'function') continue;
  console.log(`export ${name}`);
  for (let type = value; type?.prototype; type = Object.getPrototypeOf(type)) {
    if (type !== value) {
      console.log(`export ${name} extends ${type.name}`);
    }
    for (const member of Object.getOwnPropertyNames(type.prototype)) {
      console.log(`export ${name}.${member}`);
    }
  }
  if (value.prototype instanceof Error) {
    const error = Reflect.construct(value, ['a message']);
    console.log(`export ${name} is named ${error.name}`);
    for (const field of Object.keys(error)) {
      console.log(`export ${name}.${field}`);
    }
  }
}
