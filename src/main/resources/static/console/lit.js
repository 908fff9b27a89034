// lit-html is the only library that the console uses. It is served from a WebJar, whose version in pom.xml must match
// these paths.
export { html, svg, nothing, render } from '../webjars/lit-html/3.3.2/lit-html.js';
export { repeat } from '../webjars/lit-html/3.3.2/directives/repeat.js';
export { ref } from '../webjars/lit-html/3.3.2/directives/ref.js';
