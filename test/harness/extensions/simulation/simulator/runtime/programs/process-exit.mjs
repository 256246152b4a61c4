import { exit } from 'node:process';

process.on('exit', (code) => {
  console.log('exit', code);
  process.exitCode = 5;
});
process.on('exit', (code) => console.log('second listener', code));
process.nextTick(() => console.log('never'));
try {
  exit(4);
} finally {
  console.log('never');
}
