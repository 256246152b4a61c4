// An HTTP gateway for non-HTTP servers. The node is a small process that starts the server and forwards requests to it with an
// npm client. It never retries. Plain JavaScript with JSDoc types, since Node does not strip types inside a package.
// Not execa: a gateway runs without faultline's dependencies, in containers too.
import { spawn } from 'node:child_process';
import { timingSafeEqual } from 'node:crypto';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { json } from 'node:stream/consumers';

/**
 * @typedef {import('../../contract/json.ts').Json} Json
 * @typedef {import('node:child_process').ChildProcess} ChildProcess
 *
 * @typedef {object} Peer
 * @property {string} name
 * @property {string} peer where other nodes reach its `peerPort`, as HOST:PORT
 * @property {Record<string, string>} addresses the same for its other ports
 *
 * @typedef {object} Launch the process's only argument, as JSON: the values of these variables in the plug-in file
 * @property {string} package
 * @property {string} node
 * @property {Peer[]} nodes
 * @property {string} host
 * @property {number} clientPort
 * @property {number} peerPort
 * @property {Record<string, number>} ports
 * @property {string} directory
 * @property {string} cluster
 * @property {Record<string, string>} options
 *
 * @typedef {object} OperationArgs the arguments of an operation; each operation uses a subset
 * @property {string} key
 * @property {Json} value
 * @property {Json} from
 * @property {Json} to
 * @property {[kind: string, key: string, value: Json][]} ops
 *
 * @typedef {Record<string, (args: OperationArgs) => Promise<Json>>} Routes
 */

/** @type {Launch} */
export const launch = JSON.parse(process.argv[2] ?? '');

/** The password of the gateway and its server. It is not part of `launch`, because all users can read command lines. */
export const secret = process.env.FAULTLINE_SECRET ?? '';
if (secret === '') throw new Error("FAULTLINE_SECRET is not set: set it to '{{secrets.run}}' in start.environment");

/** @param {string} text */
export function isSecret(text) {
  const given = Buffer.from(text);
  const expected = Buffer.from(secret);
  return given.length === expected.length && timingSafeEqual(given, expected);
}

export const self = /** @type {Peer} */ (launch.nodes.find(({ name }) => name === launch.node));

/** @returns {unknown} the package of `start.npm` */
export const loadClient = () => createRequire(launch.package)(launch.package.replace(/^.*node_modules\//, ''));

/** The operation did not happen and never will. After any other error, it may have. */
export class Refused extends Error {}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/**
 * Serves `/v1/NAME` as specified in ../contract/openapi.json, to requests that have the secret as their bearer token.
 *
 * @param {Routes} routes
 */
export function serve(routes) {
  return createServer(async (request, response) => {
    if (!isSecret(request.headers.authorization?.replace(/^Bearer /, '') ?? '')) {
      const error = { code: 'refused', definite: true, text: 'expected the secret of this run as the bearer token' };
      response.statusCode = 401;
      response.end(JSON.stringify({ ok: false, error }));
      return;
    }
    try {
      const route = routes[request.url?.replace('/v1/', '') ?? ''];
      if (route === undefined) throw new Refused(`unknown path ${request.url}`);
      const args = /** @type {OperationArgs} */ (request.method === 'POST' ? await json(request) : {});
      response.end(JSON.stringify({ ok: true, value: await route(args) }));
    } catch (cause) {
      const definite = cause instanceof Refused;
      const error = { code: definite ? 'refused' : 'unknown', definite, text: messageOf(cause) };
      response.statusCode = definite ? 409 : 502;
      response.end(JSON.stringify({ ok: false, error }));
    }
  }).listen(launch.clientPort, launch.host);
}

/**
 * Prefix for a program that refuses to run as root. The user namespace changes only the user id that the program sees: it
 * can still read and write root's files.
 */
export const notAsRoot =
  process.getuid?.() === 0 ? ['unshare', '--user', '--ipc', '--map-user=65534', '--map-group=65534'] : [];

/**
 * Starts a process whose output goes to the node's log.
 *
 * @param {readonly string[]} command
 * @param {string} packages the Debian packages that provide it
 * @param {import('node:child_process').StdioOptions} stdio
 */
export function start([program = '', ...args], packages, stdio = 'inherit') {
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };
  return spawn(program, args, { env, stdio }).on('error', () => {
    console.error(`Error: ${program} must be on the PATH; on Debian: sudo apt-get install ${packages}`);
    process.exit(1);
  });
}

/**
 * Ties the node's lifetime to the server's: forwards SIGTERM, and exits when the server exits.
 *
 * @param {ChildProcess} server
 */
export function superviseServer(server) {
  process.on('SIGTERM', () => server.kill('SIGTERM'));
  return server.on('exit', (code) => process.exit(code ?? 1));
}
