const { once } = require('node:events');
const fs = require('node:fs');
const { text } = require('node:stream/consumers');
const threads = require('node:worker_threads');

const { Worker, parentPort, workerData } = threads;
const start = (role, options, data) => new Worker(__filename, { ...options, workerData: { role, ...data } });
const file = `${process.env.DATA}/log`;

function watch(worker) {
  let state = 'never online';
  worker.on('online', () => (state = 'was online'));
  worker.on('message', console.log);
  worker.on('error', (error) => console.log(error.name, error.code));
  return new Promise((resolve) => worker.on('exit', (code) => resolve(console.log(state, code, worker.threadId))));
}

const roles = {
  async main() {
    threads.setEnvironmentData('key', 'inherited');
    globalThis.ofMain = true;
    await watch(start('describe', { env: { A: 1 }, argv: [2] }, { pid: process.pid }));
    await watch(new Worker("require('node:assert').fail()", { eval: true }));

    const copier = start('copy', { stdin: true, stdout: true });
    copier.stdin.end('copied');
    console.log(await text(copier.stdout));

    const { port1, port2 } = new MessageChannel();
    const echo = start('echo', { transferList: [port2] }, { port: port2 });
    port1.postMessage('echo');
    console.log(await once(port1, 'message'));
    console.log((await Promise.all([echo.terminate(), once(port1, 'close')]))[0]);

    const cells = new Int32Array(new SharedArrayBuffer(8));
    start('log', {}, { cells, fd: fs.openSync(file, 'a') }).unref();
    const flush = (count) => {
      Atomics.store(cells, 0, count);
      Atomics.notify(cells, 0);
      while (Atomics.load(cells, 1) < count) Atomics.wait(cells, 1, count - 1);
      console.log('flushed', fs.readFileSync(file, 'utf8'));
    };
    process.on('exit', () => flush(2));
    await new Promise((resolve) =>
      setImmediate(() => {
        process.nextTick(() => resolve(console.log('tick')));
        flush(1);
      }),
    );
    try {
      process.exit(3);
    } finally {
      console.log('unreachable');
      process.exit(4);
    }
  },
  describe() {
    parentPort.postMessage([threads.isMainThread, threads.threadId, threads.getEnvironmentData('key')]);
    parentPort.postMessage([process.env.A, process.env.PATH, process.argv[2], globalThis.ofMain]);
    parentPort.postMessage(process.pid === workerData.pid);
    process.exit(5);
  },
  copy: () => process.stdin.pipe(process.stdout),
  echo: () => workerData.port.on('message', (message) => workerData.port.postMessage(message)),
  async log() {
    const { cells, fd } = workerData;
    parentPort.ref();
    for (let count = 0; ; count++) {
      while (Atomics.load(cells, 0) === count) await Atomics.waitAsync(cells, 0, count).value;
      await new Promise((resolve) => setTimeout(() => fs.write(fd, `${count}`, resolve), 1));
      Atomics.add(cells, 1, 1);
      Atomics.notify(cells, 1);
    }
  },
};
roles[workerData?.role ?? 'main']();
