/** Containers with sshd and etcd, as hosts. The last one is reached as a user with sudo. */
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { baseImage, imageExists } from '../../../../harness/environments/engine/base-image.ts';
import { labelsOf } from '../../../../harness/environments/engine/labels.ts';

export const docker = async (...args: string[]): Promise<string> => (await execa('docker', args)).stdout;

/** Builds an image with sshd, further Debian packages and the result of a shell command, unless it exists. */
export async function hostImage(engine: Docker, packages: string, setUp: string): Promise<string> {
  const input = `FROM ${await baseImage(engine, () => undefined)}
RUN apt-get update && apt-get install -y --no-install-recommends openssh-server ${packages} && rm -rf /var/lib/apt/lists/* && ${setUp}
`;
  const tag = `faultline-ssh-host:${createHash('sha256').update(input).digest('hex').slice(0, 12)}`;
  if (!(await imageExists(engine, tag))) await execa('docker', ['build', '--tag', tag, '-'], { input });
  return tag;
}

/** With these, `faultline clean` removes a container that a killed test has left. */
export const labelOptions = (): string[] =>
  Object.entries(labelsOf(`run-${randomUUID()}`)).map(([name, value]) => `--label=${name}=${value}`);

const addUsers = `useradd --create-home --password '*' tester && useradd --password '*' store && echo 'tester ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/tester && mkdir -p /run/sshd`;
const startSshd = `echo "$1" >/etc/ssh/keys; exec /usr/sbin/sshd -D -o AuthorizedKeysFile=/etc/ssh/keys`;
const startEtcd = `install -d -o store /data; cd /data
NOTE='two
lines $(reboot)' setsid -f setpriv --reuid store --regid store --clear-groups etcd --name "$1" --data-dir 'a b' \
--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$2:2379" --listen-peer-urls http://0.0.0.0:2380 \
--initial-advertise-peer-urls "http://$2:2380" --initial-cluster "$3" >>/var/log/etcd.log 2>&1`;

export type TestHosts = Awaited<ReturnType<typeof startHosts>>;

export async function startHosts(engine: Docker, directory: string, { count = 3, netAdmin = true } = {}) {
  const image = await hostImage(engine, 'nftables iptables iproute2 etcd-server sudo tini', addUsers);
  mkdirSync(directory, { recursive: true });
  const [key, knownHosts, config, system] = ['key', 'known_hosts', 'config', 'etcd.yaml'].map((name) =>
    join(directory, name),
  ) as [string, string, string, string];
  await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  const labels = labelOptions();
  const names = Array.from({ length: count }, (_, at) => `etcd${at + 1}`);
  const run = ['run', '--detach', ...labels, ...(netAdmin ? ['--cap-add=NET_ADMIN'] : []), '--entrypoint=tini', image];
  const publicKey = readFileSync(`${key}.pub`, 'utf8');
  const ids = await Promise.all(names.map(() => docker(...run, '--', 'sh', '-c', startSshd, 'sh', publicKey)));
  const on = (at: number, command: string, ...args: string[]) =>
    docker('exec', ids[at]!, 'sh', '-c', command, 'sh', ...args);
  const addresses = (await docker('inspect', '--format={{.NetworkSettings.IPAddress}}', ...ids)).split('\n');
  const members = names.map((name, at) => `${name}=http://${addresses[at]}:2380`).join(',');
  await Promise.all(names.map((name, at) => on(at, startEtcd, name, addresses[at]!, members)));
  const hostKey = await on(0, 'cat /etc/ssh/ssh_host_ed25519_key.pub');
  writeFileSync(knownHosts, `${addresses.join(',')} ${hostKey}\n`);
  const entries = [
    ...names.map((name, at) => `Host ${name}\nHostName ${addresses[at]}\nUser ${at === count - 1 ? 'tester' : 'root'}`),
    `Host password\nHostName ${addresses[0]}\nUser tester\nPubkeyAuthentication no`,
    `Host unknown\nHostName ${addresses[0]}\nHostKeyAlias unknown`,
    `Host *\nIdentityFile ${key}\nIdentitiesOnly yes\nIdentityAgent none\nUserKnownHostsFile ${knownHosts}`,
  ];
  writeFileSync(config, `${entries.join('\n')}\n`);
  const example = readFileSync(new URL('../../../../examples/ssh/etcd.yaml', import.meta.url), 'utf8');
  writeFileSync(system, example.replace(/hosts: \[.*\]/, `hosts: [${names.join(', ')}]\n  config: config`));
  return {
    ids,
    addresses,
    config,
    system,
    on,
    /** The rules, files and processes of each host, except the files that PAM and sudo create at any login. */
    snapshot: () =>
      Promise.all(
        ids.map((_, at) =>
          on(
            at,
            `nft list ruleset; find /run /tmp /root /home ! -path '/run/sudo*' ! -name 'motd*' | sort
            ps -eo user,state,args | grep -v -e sshd -e 'ps -eo' -e grep -e sort -e 'sed s' | sed 's/ [RSD] / /' | sort`,
          ),
        ),
      ),
    remove: () => docker('rm', '--force', ...ids),
  };
}
