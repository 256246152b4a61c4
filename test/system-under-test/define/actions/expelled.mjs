// A store of sets that is expelled by each restart, and then serves nothing until a request makes it rejoin.
// /prepare/MS takes that long.
// usage: node expelled.mjs PORT DIRECTORY [forgets]
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [port, directory, defect] = process.argv.slice(2);
const logPath = `${directory}/log`;
let isExpelled = existsSync(logPath);
appendFileSync(logPath, '');

function respond({ method, url }) {
  if (url === '/rejoin') {
    if (isExpelled && defect === 'forgets') writeFileSync(logPath, '');
    isExpelled = false;
    return [200, null];
  }
  if (isExpelled) return [503, 'expelled'];
  const [, key, value] = url.split('/');
  if (method === 'PUT') appendFileSync(logPath, `${key} ${value}\n`);
  const lines = readFileSync(logPath, 'utf8').split('\n');
  return [200, lines.filter((line) => line.startsWith(`${key} `)).map((line) => Number(line.split(' ')[1]))];
}

createServer((request, response) => {
  const [, name, ms] = request.url.split('/');
  if (name === 'prepare') return setTimeout(() => response.end('null'), Number(ms));
  const [status, body] = respond(request);
  response.writeHead(status).end(JSON.stringify(body));
}).listen(Number(port), '127.0.0.1');
