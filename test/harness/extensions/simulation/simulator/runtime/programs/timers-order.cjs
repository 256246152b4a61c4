const timers = require('node:timers/promises');
const { once } = require('node:events');
const { promisify } = require('node:util');

const say = (text) => () => console.log(text);

function phases(done) {
  setTimeout(done, 1);
  setImmediate(() => {
    console.log('first immediate');
    process.nextTick(say('its tick'));
    clearImmediate(cleared);
  });
  const cleared = setImmediate(say('never'));
  const last = setImmediate(function (argument) {
    console.log('last immediate', argument, this === last, last.hasRef());
  }, 'argument');
  queueMicrotask(() => {
    console.log('microtask', last.hasRef(), last.unref().hasRef(), last.ref().hasRef());
    process.nextTick(say('tick of a microtask'));
    queueMicrotask(say('microtask of a microtask'));
  });
  process.nextTick(say('tick'));
}

function clearing(done) {
  const byNumber = Number(setTimeout(say('never'), 60_000));
  const closed = setTimeout(say('never'), 60_000);
  let runs = 0;
  const refreshed = setTimeout(() => {
    console.log('refreshed', ++runs, refreshed.hasRef());
    if (runs === 1) refreshed.refresh();
    else if (runs === 2) setImmediate(() => refreshed.refresh());
    else {
      clearTimeout(byNumber);
      closed.close().refresh();
      const interval = setInterval(() => {
        console.log('interval', ++runs);
        if (runs < 6) return;
        clearInterval(String(Number(interval)));
        done();
      }, 1);
    }
  }, 1);
}

async function main() {
  await new Promise((done) => setTimeout(phases, 1, done));
  await new Promise(clearing);
  console.log(await promisify(setTimeout)(1, 'promisified'), await timers.setImmediate('immediate'));
  for await (const value of timers.setInterval(1, 'iterated')) {
    console.log(value);
    break;
  }
  const signal = AbortSignal.timeout(2);
  const aborted = timers.setTimeout(60_000, 'never', { signal }).catch((error) => error);
  await once(signal, 'abort');
  console.log((await aborted).code, signal.reason.name);
  await timers.scheduler.yield();
  const unreferenced = setTimeout(say('never'), 60_000).unref();
  await timers.scheduler.wait(1);
  console.log(unreferenced.hasRef(), unreferenced.ref().hasRef(), unreferenced.unref().hasRef());
}

void main();
