// Sets in one append-only file. The mode selects a defect.
const fs = require('node:fs');
const http = require('node:http');

const [port, directory, mode] = process.argv.slice(2);
const log = fs.openSync(`${directory}/log`, 'a+');
const records = fs.readFileSync(log, 'utf8').match(/^(\S+ \d+\n)*/)[0];
fs.ftruncateSync(log, records.length);
fs.fsyncSync(log);
fs.fsyncSync(fs.openSync(directory, 'r'));
const added = records.split('\n').map((line) => line.split(' '));
console.log(`recovered ${added.length - 1} records`);

if (mode === 'child') require('node:child_process').execSync('true');
if (mode === 'unconfigured') throw new Error('DATABASE_URL is not set');

http
  .createServer((request, response) => {
    const [, key, value] = request.url.split('/');
    if (value !== undefined) {
      while (mode === 'loop' && added.length > 20);
      if (mode === 'crash' && added.length > 20) throw new Error('too many records');
      fs.writeSync(log, `${key} ${value}\n`);
      if (mode !== 'no-fsync') fs.fsyncSync(log);
      added.push([key, value]);
    }
    response.end(JSON.stringify(added.filter(([set]) => set === key).map(([, element]) => Number(element))));
  })
  .listen(port);
