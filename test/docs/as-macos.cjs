// For `node --require`: faultline's own code takes its macOS branches and finds no /proc. Node and the libraries still see
// Linux, since they would otherwise load binaries for the wrong platform.
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');
const { join } = require('node:path');

const { platform } = process;
const harness = join(__dirname, '../../harness/');

Object.defineProperty(process, 'platform', {
  get() {
    const [, , caller = ''] = String(new Error().stack).split('\n');
    return caller.includes(harness) ? 'darwin' : platform;
  },
});

for (const name of ['openSync', 'readFileSync', 'readdirSync', 'readlinkSync', 'statSync']) {
  const original = fs[name];
  fs[name] = (path, ...rest) => original(/^\/proc\b/.test(String(path)) ? '/nonexistent' : path, ...rest);
}
syncBuiltinESMExports();
