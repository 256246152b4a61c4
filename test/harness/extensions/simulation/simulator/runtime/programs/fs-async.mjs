import { once } from 'node:events';
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';

const at = (name) => `${process.env.DATA}/${name}`;
async function show(label, promise) {
  console.log(label, JSON.stringify(await promise.catch(({ code, syscall }) => [code, syscall])));
}
const viaCallback = (name, ...args) =>
  new Promise((resolve) => fs[name](...args, (error, ...results) => resolve([error?.code, ...results])));

await show('writeFile', viaCallback('writeFile', at('f'), 'hello'));
await show('readFile', viaCallback('readFile', at('f'), 'utf8'));
await show('missing', viaCallback('readFile', at('missing')));
await show('exists', promisify(fs.exists)(at('f')));
const fd = await promisify(fs.open)(at('f'), 'r+');
await show('write', promisify(fs.write)(fd, 'J', 0));
await show('read', promisify(fs.read)(fd, Buffer.alloc(3), 0, 3, 0));
await show('read with options', viaCallback('read', fd, { buffer: Buffer.alloc(2), position: 3 }));
await show('close', viaCallback('close', fd));

const handle = await fsp.open(at('h'), 'a+');
await show('handle', Promise.all([handle.write('one\n'), handle.sync(), handle.datasync()]));
await show('iterable', handle.appendFile(Readable.from(['two\n', 'three\n'])));
await show('truncate', handle.truncate(8));
await show('handle read', handle.read(Buffer.alloc(2), { position: 4 }));
await show('close waits', Promise.all([handle.stat().then(({ size }) => size), handle.close()]));
await show('closed', handle.stat());
for await (const line of (await fsp.open(at('h'))).readLines()) console.log(line);
await show('aborted', fsp.readFile(at('h'), { signal: AbortSignal.abort() }));
await show('invalid', fsp.mkdir(1));
await show('directory', fsp.readFile(at('')));

const output = fs.createWriteStream(at('s'), { flush: true });
for (const event of ['open', 'ready', 'finish', 'close']) output.on(event, () => console.log(event));
await pipeline(Readable.from(['ab', 'cd', 'ef']), output);
await show('range', text(fs.createReadStream(at('s'), { start: 1, end: 3 })));
await show('stream error', once(fs.createReadStream(at('missing')), 'open'));
const streamed = await fsp.open(at('s'), 'a');
await pipeline(fs.createReadStream(at('f')), streamed.createWriteStream());
console.log(streamed.fd, await fsp.readFile(at('s'), 'utf8'), output instanceof fs.WriteStream);

const closedEarly = await fsp.open(at('s'), 'w');
const unfinished = closedEarly.createWriteStream();
for (const chunk of 'abc') unfinished.write(chunk);
await closedEarly.close();
await show('close ends the stream', fsp.readFile(at('s'), 'utf8'));

const directory = await fsp.opendir(at(''));
const names = [];
for await (const entry of directory) names.push(entry.name);
console.log(names.sort().join());
await show('closed directory', directory.close());
