/** Finds out whether this user can create network namespaces here, and how processes enter them. */
import { execa } from 'execa';
import type { UserIds } from '../../support/os-user.ts';
import { textOf } from '../../support/process-scan.ts';
import { pathOfTools } from '../network/hosts/namespace.ts';
import { trialScript } from '../network/hosts/scripts.ts';

export interface NamespaceObstacle {
  readonly why: string;
  readonly remedy?: string;
}

const trialTimeoutMs = 20_000;

export class NamespaceTools {
  readonly #nsenter: string;

  constructor(nsenter: string) {
    this.#nsenter = nsenter;
  }

  /** The words before a command that start it in a new namespace, in which it can create others. */
  static get creator(): string[] {
    // The user stays the same, since PostgreSQL refuses to run as root. Root needs to see the other users.
    return isRoot() ? ['unshare', '--net'] : ['unshare', '--user', '--map-current-user', '--keep-caps', '--net'];
  }

  /** The words before a command that start it, without capabilities, in the namespace of a process. */
  launcher(pid: number, user: UserIds | undefined): string[] {
    return [
      ...[this.#nsenter, '--target', String(pid), '--net'],
      ...(isRoot() ? [] : ['--user', '--preserve-credentials']),
      ...(user === undefined ? [] : ['--setuid', String(user.uid), '--setgid', String(user.gid)]),
      '--',
    ];
  }
}

const isRoot = (): boolean => process.getuid?.() === 0;

let trial: Promise<NamespaceTools | NamespaceObstacle> | undefined;

export async function findNamespaceTools(): Promise<NamespaceTools | NamespaceObstacle> {
  if (process.platform !== 'linux') return { why: 'this is not Linux' };
  if (process.env.FAULTLINE_NAMESPACES === 'off') return { why: 'FAULTLINE_NAMESPACES is off', remedy: 'unset it' };
  trial ??= tryNamespace();
  return trial;
}

async function tryNamespace(): Promise<NamespaceTools | NamespaceObstacle> {
  const [program = '', ...words] = NamespaceTools.creator;
  const { failed, stdout, stderr, code } = await execa(program, [...words, 'sh', '-ec', trialScript], {
    env: { PATH: pathOfTools(), LC_ALL: 'C' },
    reject: false,
    timeout: trialTimeoutMs,
  });
  if (!failed) return new NamespaceTools(stdout);
  const [error = ''] = (stderr ?? '').split('\n');
  if (code === 'ENOENT' || /unrecognized option/.test(error))
    return { why: 'a recent unshare is missing', remedy: 'install util-linux 2.35 or later' };
  if (/\b(ip|tc): (command )?not found/.test(error)) return { why: 'ip or tc is missing', remedy: 'install iproute2' };
  if (!isRoot() && textOf('/proc/sys/kernel/apparmor_restrict_unprivileged_userns').trim() === '1')
    return {
      why: 'AppArmor restricts user namespaces',
      remedy: 'run sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0',
    };
  if (/not permitted|permission denied|read-only|no space left/i.test(error))
    return {
      why: 'this machine does not allow network namespaces',
      remedy: 'allow user namespaces, or make this container privileged',
    };
  return {
    why: `a trial of a network namespace failed: ${error}`,
    remedy: 'use a kernel with the modules veth, macvlan, vxlan, sch_ingress, cls_u32 and act_mirred',
  };
}
