#!/usr/bin/env node
// Launches the CLI. An installed package runs its bundle, which needs Node 20.19 or later. A clone runs a bundle of
// its current sources, which only the pinned Node version can build. This file is plain JavaScript so that an old Node can load it.
import { closeSync, existsSync } from 'node:fs';
import module from 'node:module';
import { isatty } from 'node:tty';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** @param {string} path */
const at = (path) => fileURLToPath(new URL(path, import.meta.url));
const sources = at('./main.ts');
const pinned = at('../../node_modules/.bin/node');
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

// At exit Node restores the modes of its terminals. After a hangup that fails with EIO, and Node 20 then crashes with
// SIGABRT or SIGSEGV (an assertion in node::ResetStdio). It skips descriptors that are closed.
const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
process.once('exit', () => {
  for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
});

if (!existsSync(sources)) {
  if (major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)) {
    enableCompileCache();
    await load(async () => at('../../dist/main.js'));
  } else fail(`faultline needs Node 20.19, or 22.12 or later (this is ${process.version})`);
} else if (major >= 24) {
  if (process.channel) {
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
    process.channel.unref();
  }
  enableCompileCache();
  await load(async () => {
    const { currentBundle } = await import('../support/clone-bundle.ts');
    const bundle = await currentBundle();
    return bundle === undefined ? sources : `${bundle}/main.js`;
  });
} else if (!existsSync(pinned)) {
  fail(`a clone of faultline needs Node 24 (this is ${process.version}): run npm ci in its directory first`);
} else {
  // Not execa: any Node must be able to load this file.
  const { spawn } = await import('node:child_process');
  // If this process is killed, the IPC channel closes and the child shuts down cleanly.
  /** @type {import('node:child_process').StdioOptions} */
  const stdio = ['inherit', 'inherit', 'inherit', 'ipc'];
  const child = spawn(pinned, [fileURLToPath(import.meta.url), ...process.argv.slice(2)], { stdio });
  /** @type {NodeJS.Signals[]} */
  const forwarded = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'];
  for (const signal of forwarded) process.on(signal, () => child.kill(signal));
  child.on('exit', (code, signal) => {
    process.exitCode = code ?? (signal === null ? 3 : 128);
  });
}

/**
 * Node's own exit code for a failed import is 1, which means a violation.
 * @param {() => Promise<string>} pathOfProgram
 */
async function load(pathOfProgram) {
  try {
    await import(pathToFileURL(await pathOfProgram()).href);
  } catch (error) {
    fail(`faultline cannot be loaded; install it again: ${error instanceof Error ? error.message : error}`);
  }
}

/** Compilation takes half the time of a short command. Node 20 has no compile cache. */
function enableCompileCache() {
  module.enableCompileCache?.(at('../../node_modules/.cache/faultline/compile'));
}

/** @param {string} why */
function fail(why) {
  process.stderr.write(`${why}\n`);
  process.exitCode = 3;
}
