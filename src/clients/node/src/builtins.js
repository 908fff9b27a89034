'use strict';

// The modules of Node. An ES module bundle has no require(), and Node before 20.16 has no getBuiltinModule().
exports.asyncHooks = process.getBuiltinModule?.('node:async_hooks') ?? require('node:async_hooks');
exports.crypto = process.getBuiltinModule?.('node:crypto') ?? require('node:crypto');
exports.events = process.getBuiltinModule?.('node:events') ?? require('node:events');
exports.fs = process.getBuiltinModule?.('node:fs') ?? require('node:fs');
exports.http = process.getBuiltinModule?.('node:http') ?? require('node:http');
exports.https = process.getBuiltinModule?.('node:https') ?? require('node:https');
exports.net = process.getBuiltinModule?.('node:net') ?? require('node:net');
exports.os = process.getBuiltinModule?.('node:os') ?? require('node:os');
exports.path = process.getBuiltinModule?.('node:path') ?? require('node:path');
exports.perfHooks = process.getBuiltinModule?.('node:perf_hooks') ?? require('node:perf_hooks');
exports.stream = process.getBuiltinModule?.('node:stream') ?? require('node:stream');
exports.streamPromises = process.getBuiltinModule?.('node:stream/promises') ?? require('node:stream/promises');
exports.timers = process.getBuiltinModule?.('node:timers') ?? require('node:timers');
exports.timersPromises = process.getBuiltinModule?.('node:timers/promises') ?? require('node:timers/promises');
exports.tls = process.getBuiltinModule?.('node:tls') ?? require('node:tls');
exports.util = process.getBuiltinModule?.('node:util') ?? require('node:util');
exports.vm = process.getBuiltinModule?.('node:vm') ?? require('node:vm');
exports.workerThreads = process.getBuiltinModule?.('node:worker_threads') ?? require('node:worker_threads');
