const os = require('node:os');
const path = require('node:path');
const { Readable } = require('node:stream');
const { pathToFileURL } = require('node:url');
const { parseArgs } = require('node:util');

const codeOf = (work) => {
  try {
    return work();
  } catch (error) {
    return error.code;
  }
};

console.log(String(process), process === require('node:process'), console === require('node:console'));
console.log(process.argv.length, process.argv[1] === __filename, process.execArgv, process.mainModule === module);
console.log(process.getBuiltinModule('node:os') === os, process.getBuiltinModule('nothing'), parseArgs({}).positionals);
Object.assign(process.env, { NUMBER: 1, NOTHING: undefined });
console.log([process.env.NUMBER, process.env.NOTHING, delete process.env.NUMBER, 'NUMBER' in process.env]);
console.log(
  process.cwd() === __dirname,
  codeOf(() => process.chdir('missing')),
  codeOf(() => process.chdir(__filename)),
);
process.chdir('..');
console.log(path.relative('', __filename), path.resolve('programs') === __dirname, path.posix === path);
console.log(pathToFileURL('programs/').href === `${pathToFileURL(__dirname)}/`, `${os.hostname}` === os.hostname());
console.log(
  process.kill(process.pid, 0),
  codeOf(() => process.kill(process.pid, 'SIGNOTHING')),
);
console.log(
  codeOf(() => process.exit('text')),
  Object.keys(process.memoryUsage()),
  Object.keys(process.cpuUsage()),
);
console.log(require('node:cluster').isPrimary, require('node:worker_threads').isMainThread, process.stdout.fd);
console.group('%s has %d', 'group', 2, { nested: new Map([[1, 2]]) });
console.count();
console.groupEnd();
process.stdout.write(Buffer.from('é\n').subarray(0, 1));
process.stdout.write(Buffer.from('é\n').subarray(1));
process.stdout.write('6865780a', 'hex', () => console.log('written'));

process.on('warning', ({ name, message, code, detail }) => console.log(name, message, code, detail));
process.emitWarning('plain');
process.emitWarning('typed', 'DeprecationWarning', 'D1');
process.emitWarning('detailed', { code: 'D2', detail: 'more' });

const piped = Readable.from(['piped\n']);
piped.pipe(process.stdout);
piped.on('close', () => console.log('standard output is still open'));

let rounds = 0;
process.on('beforeExit', (code) => {
  console.log('beforeExit', code);
  process.exitCode = 256 + 3;
  if (++rounds < 3) void Promise.resolve().then(() => setTimeout(() => console.log('revived'), 1));
});
process.on('exit', (code) => {
  console.log('exit', code);
  setTimeout(() => console.log('never'), 0);
});
