/** Runs a script on an arm64 kernel under QEMU, in a copy of the clone. The machine has no network device. */
import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { tracerFlags } from '../../../../../harness/environments/tracer/build.ts';
import { root } from '../../../../../harness/support/installation.ts';
import { commonFlags } from '../../../../../harness/support/native-build.ts';
import { buildClockPrograms } from '../clocks/build.ts';

export const crossCompiler = 'aarch64-linux-gnu-gcc';
export const hasProgram = (name: string): boolean => spawnSync(name, ['--version']).status === 0;

const run = execa({ cwd: root });

/** The packages come without Python's bytecode, which each test would otherwise compile again. */
const prelude = "export CI=true; python3 -c 'import ctypes, mmap, select, signal, socket, subprocess, threading'";

/** It is static, as in containers. */
export async function crossCompileTracer(output: string): Promise<void> {
  const sources = globSync('harness/environments/tracer/native/*.c', { cwd: root });
  await run`${crossCompiler} -static -Werror -o ${output} ${sources} ${commonFlags} ${tracerFlags}`;
}

async function image(): Promise<string> {
  const script = join(import.meta.dirname, 'build-image.sh');
  const digest = hash('sha256', [script, join(root, 'package-lock.json')].map((path) => readFileSync(path)).join());
  const directory = join(root, 'node_modules/.cache/arm64', digest.slice(0, 16));
  mkdirSync(dirname(directory), { recursive: true });
  if (!existsSync(directory)) await run`sh ${script} ${directory}`;
  return directory;
}

/** The files of `scratch/built` appear in `/built`. Resolves to the console's output, which has `exit code N`. */
export async function runOnArm64(script: string, scratch: string, cancelSignal: AbortSignal): Promise<string> {
  const built = join(scratch, 'built');
  mkdirSync(built, { recursive: true });
  await crossCompileTracer(join(built, 'tracer'));
  await buildClockPrograms(built, crossCompiler, { GOARCH: 'arm64' });
  // faultline runs `cc -o OUTPUT …`, which would take minutes under emulation.
  writeFileSync(join(built, 'cc'), '#!/bin/sh\nexec cp /built/tracer "$2"\n', { mode: 0o755 });
  writeFileSync(join(built, 'script'), `${prelude}\n${script}`);

  const archive = join(scratch, 'files.tar');
  const { stdout: files } = await run`git ls-files -z --cached --others --exclude-standard`;
  await run({ input: files })`tar -cf ${archive} --null --ignore-failed-read --transform s,^,faultline/,S -T -`;
  await run`tar -rf ${archive} -C ${scratch} built`;

  const directory = await image();
  const drives = [join(directory, 'disk'), archive].flatMap((file, at) => [
    ...['-drive', `if=none,id=drive${at},format=raw,snapshot=on,file=${file}`],
    ...['-device', `nvme-ns,drive=drive${at}`],
  ]);
  const log = join(scratch, 'console.log');
  const kernel = [
    '-kernel',
    join(directory, 'kernel'),
    '-append',
    'root=/dev/nvme0n1 rootwait rw init=/init panic=-1 quiet mitigations=off cryptomgr.notests',
  ];
  // One host thread runs both CPUs, which rules out races in the emulator while V8 patches code that is running.
  await run({
    cancelSignal,
  })`qemu-system-aarch64 -accel tcg,thread=single -M virt -cpu cortex-a72 -smp 2 -m 3072 -nic none
    -display none -no-reboot -serial file:${log} -device nvme,serial=1 ${drives} ${kernel}`;
  return readFileSync(log, 'utf8');
}
