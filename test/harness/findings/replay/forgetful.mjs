// A set of numbers that loses its contents in a restart, unless its storage is `disk`.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [port, directory, storage] = process.argv.slice(2);
const file = `${directory}/additions`;
const additions = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];

createServer(({ method, url }, response) => {
  if (method === 'PUT') additions.push(url);
  if (method === 'PUT' && storage === 'disk') appendFileSync(file, `${url}\n`);
  const own = additions.filter((addition) => addition.startsWith(`${url}/`));
  response.end(JSON.stringify(own.map((addition) => Number(addition.split('/').at(-1)))));
}).listen(Number(port), '127.0.0.1');
