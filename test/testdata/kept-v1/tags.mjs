// Sets of numbers on one node. The file `defects` lists the bugs that this checkout has.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [port, directory] = process.argv.slice(2);
const has = (defect) => readFileSync('defects', 'utf8').includes(defect);
const file = `${directory}/additions`;
const isRestart = existsSync(file);
appendFileSync(file, '');
const additions = isRestart && !has('forgets') ? readFileSync(file, 'utf8').split('\n') : [];

createServer(({ method, url }, response) => {
  if (method === 'PUT') {
    additions.push(url);
    appendFileSync(file, `${url}\n`);
  }
  const own = additions.filter((addition) => addition.startsWith(`${url}/`));
  const numbers = own.map((addition) => Number(addition.split('/').at(-1)));
  response.end(JSON.stringify(has('invents') && numbers.length > 0 ? [...numbers, 999_999] : numbers));
}).listen(Number(port), '127.0.0.1');
