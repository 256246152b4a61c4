const fs = require('node:fs');
const { pathToFileURL } = require('node:url');

const data = process.env.DATA;
const at = (name) => `${data}/${name}`;
function show(label, call) {
  let result;
  try {
    result = call();
  } catch (error) {
    const { name, code, errno, syscall, path, dest, message } = error;
    result = code.startsWith('ERR_') ? code : { name, code, errno, syscall, path, dest, message };
  }
  const text = JSON.stringify(result, (_, value) => (typeof value === 'bigint' ? `${value}n` : value));
  console.log(label, text?.replaceAll(fs.realpathSync(data), '').replaceAll(data, ''));
}

show('own source', () => fs.readFileSync(__filename, 'utf8').slice(0, 20));
show('missing', () => fs.readFileSync(at('missing')));
show('rename', () => fs.renameSync(at('missing'), at('other')));
show('mkdir', () => [0, 1].map(() => fs.mkdirSync(at('a/b/c'), { recursive: true })));
show('write', () => fs.writeFileSync(pathToFileURL(at('a/f')), '68656c6c6f', { encoding: 'hex', flush: true }));
show('exclusive', () => fs.writeFileSync(Buffer.from(at('a/f')), '', { flag: 'wx' }));
show('symlink', () => [fs.symlinkSync('a/f', at('s')), fs.readlinkSync(at('s')), fs.realpathSync(at('s'))]);
show('realpath', () => fs.realpathSync.native(at('missing/x')));
show('list', () => fs.readdirSync(data, { recursive: true }).sort());
show('types', () => fs.readdirSync(data, { withFileTypes: true }).map((one) => [one.name, one.isSymbolicLink()]));
show('attributes', () => {
  fs.chmodSync(at('s'), '600');
  fs.utimesSync(at('s'), 1000, new Date(2000));
  const stats = fs.statSync(at('s'));
  const big = fs.statSync(at('s'), { bigint: true });
  return [stats instanceof fs.Stats, stats.mode, stats.atimeMs, stats.mtime, big.size, big.mtimeNs, big.isFile()];
});
show('execute', () => fs.accessSync(at('s'), fs.constants.X_OK));
show('no entry', () => [fs.statSync(at('missing'), { throwIfNoEntry: false }), fs.existsSync({})]);
show('vectors', () => {
  const fd = fs.openSync(at('v'), 'w+');
  const parts = [Buffer.alloc(2), Buffer.alloc(9)];
  fs.unlinkSync(at('v'));
  const written = fs.writevSync(fd, [Buffer.from('ab'), new Uint16Array([0x6463])], 1);
  return [written, fs.readvSync(fd, parts), parts.map(String), fs.fstatSync(fd).nlink, fs.closeSync(fd)];
});
show('copy', () => [fs.cpSync(at('a'), at('x/y'), { recursive: true }), fs.readFileSync(at('x/y/f'), 'utf8')]);
show('copy a tree', () => fs.cpSync(at('a'), at('z')));
show('remove a tree', () => fs.rmSync(at('x')));
show('remove', () => [fs.rmSync(at('x'), { recursive: true }), fs.rmSync(at('x'), { force: true })]);
show('mkdtemp', () => /\/t-\w{6}$/.test(fs.mkdtempSync(at('t-'))));
show('devices', () => [fs.writeFileSync('/dev/null', 'x'), fs.readFileSync('/dev/null').length]);
show('random', () => fs.readSync(fs.openSync('/dev/urandom'), Buffer.alloc(8)));
show('standard output', () => fs.writeSync(1, 'direct\n'));
show('bad path', () => fs.statSync(1));
show('bad flag', () => fs.openSync(at('f'), 'q'));
show('bad data', () => fs.writeFileSync(at('f'), 1));
show('bad length', () => fs.readSync(0, Buffer.alloc(1), 0, 2));
show('no callback', () => fs.stat(data));
