const steps = [
  () => {
    process.once('uncaughtException', next);
    throw new Error('thrown');
  },
  () => {
    process.once('unhandledRejection', (reason, promise) => next(reason, promise instanceof Promise));
    void Promise.reject(new Error('rejected'));
  },
  () => {
    process.once('uncaughtException', next);
    void Promise.reject('no error');
  },
  () => {
    process.once('unhandledRejection', (_, promise) => setImmediate(() => promise.catch(() => undefined)));
    process.once('rejectionHandled', () => next(new Error('handled late')));
    void Promise.reject(new Error('late'));
  },
  () => {
    process.setUncaughtExceptionCaptureCallback((error) => {
      process.setUncaughtExceptionCaptureCallback(null);
      next(error);
    });
    process.nextTick(() => {
      throw new Error('captured');
    });
  },
  () => {
    process.on('beforeExit', () => console.log('never'));
    process.on('exit', (code) => console.log('exit', code, process.exitCode));
    setImmediate(() => console.log('never'));
    throw new Error('fatal');
  },
];

function next(error, detail) {
  console.log(error.code ?? error.message, detail);
  setImmediate(steps.shift());
}

process.on('uncaughtExceptionMonitor', (error, origin) => console.log('monitor', error.code ?? error.message, origin));
steps.shift()();
