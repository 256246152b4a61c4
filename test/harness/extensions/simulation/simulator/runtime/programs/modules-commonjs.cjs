const Module = require('node:module');
const { basename, join } = require('node:path');

const codeOf = (request) => {
  try {
    return require(request);
  } catch (error) {
    return error.code ?? error.message;
  }
};

exports.before = true;
console.log(require('./modules/cycle.cjs'), this === exports, require.main === module, module.id, module.loaded);
console.log(
  module.children.map((child) => [basename(child.id), child.loaded]),
  module.paths[0] === join(__dirname, 'node_modules'),
);
console.log(require('./modules/data'), require('./modules/folder'), module.require('./modules/untyped/'));
console.log(
  ['./missing', 'missing-package', 'node:missing', '', './modules/throws.cjs', './modules/dependent.mjs'].map(codeOf),
);
console.log(require.resolve('./modules/throws.cjs') in require.cache, require.resolve('node:fs'));
console.log(basename(require.resolve('./folder', { paths: [join(__dirname, 'modules')] })));

const data = require('./modules/data.json');
delete require.cache[require.resolve('./modules/data.json')];
console.log(data === require('./modules/data.json'), module instanceof Module, Module.isBuiltin('fs'));
console.log(Module.createRequire(join(__dirname, 'modules/'))('./data.json') === require('./modules/data.json'));

const counter = require('./modules/counter.mjs');
counter.increment();
console.log(Object.keys(counter), counter.count, require('./modules/untyped/esm.js').detected);
console.log(/modules-commonjs.cjs:\d+:\d+/.exec(new Error('here').stack)[0]);

const resolveFilename = Module._resolveFilename;
Module._resolveFilename = (request, ...rest) => resolveFilename(request.replace('~', './modules'), ...rest);
console.log(codeOf('~/data.json'));

require('./modules/dual/probe.cjs')().then(async (kinds) => {
  console.log(kinds, (await import('./modules/counter.mjs')).count);
  require('./modules/throws.cjs');
});
