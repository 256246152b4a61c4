// A register that repeats everything that it is given. With `crashes`, its third write throws.
import { writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

for (const file of ['.env', '.env.local']) process.loadEnvFile(file);
const [port, behavior] = process.argv.slice(2);
const variables = Object.entries(process.env).filter(([name]) => name.startsWith('TALK_'));
const everything = [...process.argv.slice(2), ...variables.map(([, value]) => value)].join(' ');
const registers = new Map();
let writes = 0;

console.log(everything, JSON.stringify(variables), btoa(everything));

async function printSlowly() {
  for (let at = 0; at < everything.length; at += 7) {
    writeSync(2, everything.slice(at, at + 7));
    await sleep(20);
  }
  writeSync(2, '\nprinted slowly\n');
}

await printSlowly();
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (behavior === 'unready') return response.writeHead(500).end(everything.split(' ').reverse().join(' '));
  const [key] = request.url.split('?');
  if (request.method === 'PUT' && ++writes % 3 === 0) {
    if (behavior === 'crashes') throw new Error(`cannot use ${everything}`);
    console.log('refused', request.url, request.headers.authorization);
    return response
      .writeHead(503)
      .end(JSON.stringify({ password: request.headers['x-echo'].split('').reverse().join(''), everything }));
  }
  if (request.method === 'PUT') registers.set(key, body);
  response.end(registers.get(key) ?? '{}');
}).listen(Number(port), '127.0.0.1');
