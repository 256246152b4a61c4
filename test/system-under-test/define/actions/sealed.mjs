// A store that must be initialized once, and unsealed after every start.
// usage: node sealed.mjs CONFIG_FILE
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';

const { port, directory, tls } = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const keysPath = `${directory}/keys`;
const logPath = `${directory}/log`;
const lines = existsSync(logPath) ? readFileSync(logPath, 'utf8').trim().split('\n') : [];
const values = new Map(lines.map((line) => JSON.parse(line)));
let isSealed = true;

function respond({ method, url, headers }, text) {
  if (url === '/init') {
    if (existsSync(keysPath)) return [400, 'already initialized'];
    const keys = { token: `token-${Math.random()}`, key: `key-${Math.random()}` };
    writeFileSync(keysPath, JSON.stringify(keys));
    console.log(`initialized with ${keys.token}`);
    return [200, keys];
  }
  if (!existsSync(keysPath)) return [503, 'not initialized'];
  const { token, key } = JSON.parse(readFileSync(keysPath, 'utf8'));
  if (url === '/unseal' && text === key) isSealed = false;
  if (isSealed) return [503, 'sealed'];
  if (url === '/unseal') return [200, null];
  if (headers.authorization !== token) return [403, 'wrong token'];
  if (url === '/refused') return [500, `${token} may not do that`];
  if (method === 'PUT') {
    appendFileSync(logPath, `${JSON.stringify([url, JSON.parse(text)])}\n`);
    values.set(url, JSON.parse(text));
  }
  return [200, values.get(url) ?? null];
}

async function handle(request, response) {
  const [status, body] = respond(request, Buffer.concat(await request.toArray()).toString());
  response.statusCode = status;
  response.end(JSON.stringify(body));
}

const [ca, cert, key] = tls === undefined ? [] : [tls.ca, tls.certificate, tls.key].map((path) => readFileSync(path));
const server = tls ? https.createServer({ ca, cert, key, requestCert: true }, handle) : http.createServer(handle);
server.listen(port, process.env.HOST);
