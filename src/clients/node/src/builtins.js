'use strict';

if (!process.getBuiltinModule) throw new Error(`flomd needs Node.js 26 or later, but this is ${process.version}`);

// The modules of Node. An ES module bundle has no require().
exports.asyncHooks = process.getBuiltinModule('node:async_hooks');
exports.crypto = process.getBuiltinModule('node:crypto');
exports.events = process.getBuiltinModule('node:events');
exports.fs = process.getBuiltinModule('node:fs');
exports.http = process.getBuiltinModule('node:http');
exports.https = process.getBuiltinModule('node:https');
exports.net = process.getBuiltinModule('node:net');
exports.os = process.getBuiltinModule('node:os');
exports.path = process.getBuiltinModule('node:path');
exports.perfHooks = process.getBuiltinModule('node:perf_hooks');
exports.stream = process.getBuiltinModule('node:stream');
exports.streamPromises = process.getBuiltinModule('node:stream/promises');
exports.timers = process.getBuiltinModule('node:timers');
exports.timersPromises = process.getBuiltinModule('node:timers/promises');
exports.tls = process.getBuiltinModule('node:tls');
exports.util = process.getBuiltinModule('node:util');
exports.vm = process.getBuiltinModule('node:vm');
exports.workerThreads = process.getBuiltinModule('node:worker_threads');
