// Finds the running test of Vitest, Jest, Mocha or node:test, and its environment.
const { AsyncResource } = require('node:async_hooks');
const Module = require('node:module');
const { relative } = require('node:path');
const vm = require('node:vm');

/**
 * The file and the title, for the runners that publish neither.
 * @type {(string | undefined)[]}
 */
let started = [];
/**
 * Jest, and two pools of Vitest, run each file in a context of its own.
 * @type {WeakRef<object>[]}
 */
let sandboxes = [];

/**
 * @param {Record<string, any>} object
 * @param {string} name
 * @param {(self: any) => void} onCall
 */
function observe(object, name, onCall) {
  const original = object[name];
  /**
   * @this {unknown}
   * @param {unknown[]} args
   */
  object[name] = function (...args) {
    onCall(this);
    return original.apply(this, args);
  };
}

observe(AsyncResource.prototype, 'runInAsyncScope', (resource) => {
  if (resource.constructor.name === 'Test') started = [process.argv[1], resource.name];
});

const loader = /** @type {Module & { _compile: (this: Module, code: string, file: string) => unknown }} */ (
  Module.prototype
);
const compile = loader._compile;
loader._compile = function (...args) {
  const result = compile.apply(this, args);
  if (/\/mocha\/lib\/mocha\.c?js$/.test(args[1]) && this.exports.Runnable)
    observe(this.exports.Runnable.prototype, 'run', (test) => {
      started = [test.file, test.fullTitle()];
    });
  return result;
};

const { createContext } = vm;
vm.createContext = (...args) => {
  const context = createContext(...args);
  sandboxes = [new WeakRef(context), ...sandboxes.slice(0, 9)];
  return context;
};

/**
 * @param {any} scope
 * @returns {(string | undefined)[] | undefined}
 */
function testIn(scope) {
  const vitest = scope?.__vitest_worker__;
  if (vitest) return [vitest.filepath, vitest.current?.name];
  const jest = scope?.[Symbol.for('$$jest-matchers-object')]?.state;
  return jest?.testPath && [jest.testPath, jest.currentTestName];
}

module.exports = function currentTest() {
  // Jest warns about any access to the sandbox of a finished file, so the search must stop at the first match.
  /** @type {{ process?: NodeJS.Process } | undefined} */
  const scope = [globalThis, ...sandboxes.map((one) => one.deref())].find(testIn);
  const [file, title] = testIn(scope) ?? started;
  const test = [file && relative('.', file), title].filter(Boolean).join(' > ') || undefined;
  // Jest gives each file a copy of `process`.
  return { test, environment: { ...(scope?.process ?? process).env } };
};
