// Hono's app.request and testClient call `fetch`, which each instance defines for itself. So Hono gets another base class.
const { readFileSync } = require('node:fs');
const vm = require('node:vm');
const begin = require('./recorder.cjs');

/** @param {Request | Response} message */
const base64Of = async (message) => Buffer.from(await message.clone().arrayBuffer()).toString('base64');

/**
 * @param {Request} request
 * @param {() => Response | Promise<Response>} serve
 */
async function observe(request, serve) {
  const { pathname, search } = new URL(request.url);
  const body = await base64Of(request);
  const { run, report } = await begin({
    method: request.method,
    path: pathname + search,
    headers: [...request.headers],
  });
  /** @type {{ body: string, response?: object }} */
  let result = { body };
  try {
    const response = await run(serve);
    const { status, headers } = response;
    const isWhole = /json$|json;|html/.test(headers.get('content-type') ?? '');
    result = { body, response: { status, headers: [...headers], body: isWhole ? await base64Of(response) : '' } };
    return response;
  } finally {
    report(result);
  }
}

/** @param {{ Hono: Function }} exported */
function extend({ Hono }) {
  class Observed extends Object.getPrototypeOf(Hono) {
    /** @param {unknown[]} args */
    constructor(...args) {
      super(...args);
      const { fetch } = /** @type {{ fetch: Function }} */ (this);
      // With `incoming`, the request has come through a server, which has reported it.
      /** @type {(request: Request, environment?: { incoming?: unknown }, ...rest: unknown[]) => unknown} */
      this.fetch = (request, environment, ...rest) => {
        const serve = () => fetch(request, environment, ...rest);
        return environment?.incoming ? serve() : observe(request, serve);
      };
    }
  }
  Object.setPrototypeOf(Hono, Observed);
}

/**
 * Jest 30 compiles its own copy of each module.
 * @param {string} path
 */
function extendCopiesOf(path) {
  const { compileFunction } = vm;
  vm.compileFunction = (code, names, options) => {
    const load = compileFunction(code, names, options);
    if (options?.filename !== path || names === undefined) return load;
    /**
     * @this {unknown}
     * @param {any[]} args
     */
    return function (...args) {
      load.apply(this, args);
      extend(args[names.indexOf('module')].exports);
    };
  };
}

try {
  if (/"(hono|@hono\/[\w-]+)"/.test(readFileSync('package.json', 'utf8'))) {
    const path = require.resolve('hono', { paths: ['.'] });
    extend(require(path));
    extendCopiesOf(path);
    import(path.replace(/cjs\/(?=index\.js$)/, '')).then(extend, () => undefined);
  }
} catch {
  // The project does not use Hono.
}
