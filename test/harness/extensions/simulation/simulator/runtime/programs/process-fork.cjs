const { ChildProcess, fork } = require('node:child_process');
const { once } = require('node:events');
const { text } = require('node:stream/consumers');

const roles = {
  async main() {
    const echo = fork(__filename, ['echo'], { env: { A: 'a' } });
    echo.send({ date: new Date(0), parent: process.pid });
    console.log(echo instanceof ChildProcess, process.send, await once(echo, 'message'));
    console.log(echo.kill('SIGHUP'), await once(echo, 'message'));
    echo.disconnect();
    echo.send('late', (error) => console.log(error.code));
    console.log(await once(echo, 'exit'), echo.connected, echo.kill());

    const advanced = fork(__filename, ['echo'], { serialization: 'advanced', execArgv: ['--no-warnings'] });
    advanced.send({ date: new Date(0) });
    console.log(await once(advanced, 'message'));
    process.kill(advanced.pid);
    console.log(await once(advanced, 'close'));

    const failing = fork(__filename, ['fail'], { silent: true });
    failing.stdin.end('input');
    const [output, errors, status] = await Promise.all([
      text(failing.stdout),
      text(failing.stderr),
      once(failing, 'close'),
    ]);
    console.log(output, errors.includes('Error: broken'), status);
  },
  echo() {
    process.on('SIGHUP', (name) => process.send(name));
    process.on('message', ({ date, parent }) => process.send([typeof date, parent === process.ppid, process.env.A]));
    process.on('disconnect', () => (process.exitCode = 2));
  },
  async fail() {
    process.stdout.write(await text(process.stdin));
    throw new Error('broken');
  },
};
roles[process.argv[2] ?? 'main']();
