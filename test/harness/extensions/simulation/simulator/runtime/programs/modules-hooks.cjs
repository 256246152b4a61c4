const Module = require('node:module');
const { basename } = require('node:path');

console.log(Object.keys(Module).sort().join(), module.isPreloading);
console.log(basename(Module._findPath('./modules/data', [__dirname])), Module._findPath('./none', [__dirname]));

async function synchronousHooks() {
  const logging = Module.registerHooks({
    resolve: (specifier, context, next) => next(specifier === 'alias' ? './modules/data.json' : specifier, context),
    load(url, context, next) {
      const loaded = next(url, context);
      console.log('load', basename(url), loaded.format, typeof loaded.source);
      return loaded;
    },
  });
  const changing = Module.registerHooks({
    resolve(specifier, context, next) {
      if (specifier === 'incomplete') return { url: 'node:fs' };
      return specifier === 'virtual' ? { url: 'virtual:a', shortCircuit: true } : next(specifier, context);
    },
    load(url, context, next) {
      if (url === 'virtual:a') return { format: 'module', source: 'export default 1', shortCircuit: true };
      const loaded = next(url, context);
      return url.endsWith('.cjs') ? { ...loaded, source: `${loaded.source};exports.added = 2;` } : loaded;
    },
  });
  console.log(require('alias'), require('./modules/babel.cjs').added, typeof require('node:os'));
  console.log((await import('virtual')).default, Object.keys(await import('./modules/counter.mjs')));
  console.log(await import('incomplete').catch((error) => error.code));
  logging.deregister();
  changing.deregister();
  console.log(await import('alias').catch((error) => error.code));
}

async function asynchronousHooks() {
  const hooks = `let value;
    export const initialize = async (data) => { value = data.value; };
    export const resolve = (name, context, next) => next(name).catch(() => next('./modules/counter.mjs?again'));
    export async function load(url, context, next) {
      const { source, format } = await next(url);
      return { format, source: source + ';export { sep } from "node:path"; export const added = ' + value };
    }`;
  Module.register(`data:text/javascript,${encodeURIComponent(hooks)}`, { data: { value: 3 } });
  const { added, sep } = await import('missing');
  console.log(added, sep);
}

void (async () => {
  if (Module.registerHooks) await synchronousHooks();
  await asynchronousHooks();
})();
