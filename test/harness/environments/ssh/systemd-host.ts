/** A container whose process 1 is systemd, as a host named `box`. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { expect } from 'vitest';
import { docker, hostImage, labelOptions } from './hosts.ts';

/** Nothing starts these, and they would act on the machine that runs the container. */
const masked = [
  ...['sysinit.target', 'basic.target', 'getty.target', 'console-getty.service', 'systemd-sysctl.service'],
  ...[
    'systemd-udevd.service',
    'systemd-modules-load.service',
    'systemd-binfmt.service',
    'systemd-journald-audit.socket',
  ],
];
const setUp = [
  `systemctl mask ${masked.join(' ')}`,
  'useradd store',
  'cd /etc/systemd/system',
  String.raw`printf '[Unit]\nDefaultDependencies=no\nWants=systemd-journald.service login.service\n' >host.target`,
  String.raw`printf '[Unit]\nDefaultDependencies=no\n[Service]\nRuntimeDirectory=sshd\nExecStart=/usr/sbin/sshd -D -o AuthorizedKeysFile=/etc/ssh/keys\n' >login.service`,
].join(' && ');

/** CAP_SYS_ADMIN is needed only to mount the container's own part of the cgroup tree, so systemd runs without it. */
const boot = `echo "$1" >/etc/ssh/keys; printf %s "$2" >/usr/local/bin/register; chmod 755 /usr/local/bin/register
umount -R /sys/fs/cgroup; mount -t cgroup2 none /sys/fs/cgroup &&
exec setpriv --bounding-set -sys_admin /lib/systemd/systemd --unit=host.target`;
const isolation = ['--cgroupns=private', '--cap-add=SYS_ADMIN', '--tmpfs=/run', '--tmpfs=/run/lock'];

export type SystemdHost = Awaited<ReturnType<typeof startSystemdHost>>;

export async function startSystemdHost(engine: Docker, directory: string) {
  const image = await hostImage(engine, 'systemd iproute2 procps daemontools', setUp);
  mkdirSync(directory, { recursive: true });
  const key = join(directory, 'key');
  const knownHosts = join(directory, 'known_hosts');
  const config = join(directory, 'config');
  await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  const files = [`${key}.pub`, new URL('register.pl', import.meta.url)].map((file) => readFileSync(file, 'utf8'));
  const run = [
    'run',
    '--detach',
    '--tty',
    ...labelOptions(),
    ...isolation,
    '--env=container=docker',
    '--entrypoint=sh',
  ];
  const id = await docker(...run, image, '-c', boot, 'sh', ...files);
  const remove = () => docker('rm', '--force', id);
  /** The test's own commands share one connection, which ends with the container. faultline makes its own. */
  const shared = ['-oControlMaster=auto', `-oControlPath=${join(directory, 'control')}`, '-oControlPersist=60'];
  /** Its processes are those of a login: they are in the cgroup of sshd, and are orphans once the command ends. */
  const on = async (input: string): Promise<string> =>
    (await execa('ssh', ['-F', config, ...shared, 'box', 'sh'], { input })).stdout;
  try {
    const address = await docker('inspect', '--format={{.NetworkSettings.IPAddress}}', id);
    writeFileSync(knownHosts, `${address} ${await docker('exec', id, 'cat', '/etc/ssh/ssh_host_ed25519_key.pub')}\n`);
    const options = [
      `HostName ${address}`,
      'User root',
      `IdentityFile ${key}`,
      'IdentitiesOnly yes',
      'IdentityAgent none',
    ];
    // The default key exchange takes most of the time of a short connection.
    const rest = [`UserKnownHostsFile ${knownHosts}`, 'BatchMode yes', 'KexAlgorithms curve25519-sha256'];
    writeFileSync(config, `Host box\n${[...options, ...rest].join('\n')}\n`);
    await expect.poll(() => on('echo up'), { timeout: 60_000, interval: 200 }).toBe('up');
  } catch (error) {
    const output = await docker('logs', id);
    await remove();
    throw new Error(`systemd did not start in a container: ${output}`, { cause: error });
  }
  return { config, on, remove };
}
