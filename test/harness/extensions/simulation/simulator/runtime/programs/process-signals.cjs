setInterval(() => undefined, 1000);
process.on('exit', () => console.log('never'));
process.once('SIGTERM', (...args) => {
  console.log(args);
  process.kill(process.pid, 'SIGTERM');
});
process.kill(process.pid, 'SIGWINCH');
console.log(process.kill(process.pid));
