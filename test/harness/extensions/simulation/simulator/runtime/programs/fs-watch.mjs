import { once } from 'node:events';
import fs from 'node:fs';

process.chdir(process.env.DATA);
fs.mkdirSync('folder/inner', { recursive: true });

/** inotify keeps the order of events, so that of the file `label` comes last. */
async function show(label, path, change) {
  const events = [];
  fs.writeFileSync(label, '');
  const watchers = [fs.watch(path, (type, name) => events.push(`${type} ${name}`)), fs.watch(label)];
  change();
  fs.appendFileSync(label, 'x');
  await once(watchers[1], 'change');
  for (const watcher of watchers) watcher.close();
  await once(watchers[0], 'close');
  console.log(label, events);
}

await show('create', 'folder', () => fs.writeFileSync('folder/a', '1'));
await show('overwrite', 'folder', () => fs.writeFileSync('folder/a', '2'));
await show('chmod', 'folder', () => fs.chmodSync('folder/a', 0o600));
await show('rename', 'folder', () => fs.renameSync('folder/a', 'folder/b'));
await show('below', 'folder', () => fs.writeFileSync('folder/inner/c', '1'));
await show('append', 'folder/b', () => fs.appendFileSync('folder/b', '3'));
await show('replace', 'folder/b', () => {
  fs.renameSync('folder/inner/c', 'folder/b');
  fs.appendFileSync('folder/b', 'the watch stays with the old file');
});
await show('move', 'folder/b', () => fs.renameSync('folder/b', 'folder/a'));
await show('unlink', 'folder', () => fs.unlinkSync('folder/a'));
try {
  fs.watch('missing');
} catch ({ code, syscall }) {
  console.log(code, syscall);
}

const recursive = fs.watch('folder', { recursive: true });
fs.writeFileSync('folder/inner/d', '');
console.log(await once(recursive, 'change'));
recursive.close();

const controller = new AbortController();
const events = fs.promises.watch('folder', { signal: controller.signal });
setImmediate(() => fs.mkdirSync('folder/e'));
console.log({ ...(await events.next()).value });
setImmediate(() => controller.abort());
await events.next().catch(({ code }) => console.log(code));

const poller = fs.watchFile('polled', { interval: 5 }, (now, before) =>
  console.log(now.isFile(), now.size, before.size),
);
await once(poller, 'change');
fs.linkSync('create', 'polled');
await once(poller, 'change');
fs.unwatchFile('polled');
await once(poller, 'stop');

// These do not keep the process alive.
fs.watch('folder', { persistent: false });
fs.watch('folder').unref();

if (fs.mkdtempDisposableSync) {
  for (const made of [fs.mkdtempDisposableSync('t'), await fs.promises.mkdtempDisposable('t')]) {
    const stream = new fs.Utf8Stream({ dest: `${made.path}/new/log`, mkdir: true });
    stream.write('line');
    stream.end();
    await once(stream, 'close');
    console.log(fs.readFileSync(`${made.path}/new/log`, 'utf8'), await made.remove(), fs.existsSync(made.path));
  }
}
