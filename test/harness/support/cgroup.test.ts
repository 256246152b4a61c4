import { expect, test } from 'vitest';
import { Cgroup } from '../../../harness/support/cgroup.ts';

function read(files: Record<string, string>) {
  const { quotaCores, memoryLimitBytes, throttledMs, oomKills } = new Cgroup('self', (path) => files[path] ?? '');
  return { quotaCores, memoryLimitBytes, throttledMs, oomKills };
}

const limited = { quotaCores: 0.5, memoryLimitBytes: 2 ** 29, throttledMs: 3000, oomKills: 2 };

test('v1 in a container, whose mounts start at its own group', () => {
  const files = {
    '/proc/self/cgroup': '5:cpuset:/\n4:memory:/docker/a\n3:cpu,cpuacct:/docker/a\n0::/\n',
    '/proc/self/mountinfo': [
      '38 36 0:31 / /cg/cpuset ro - cgroup cgroup rw,cpuset',
      '39 36 0:32 /docker/a /cg/cpu ro,relatime master:9 - cgroup cgroup rw,cpu,cpuacct',
      '40 36 0:33 /docker/a /cg/memory ro,relatime - cgroup cgroup rw,memory',
    ].join('\n'),
    '/cg/cpu/cpu.cfs_quota_us': '50000\n',
    '/cg/cpu/cpu.cfs_period_us': '100000\n',
    '/cg/cpu/cpu.stat': 'nr_throttled 60\nthrottled_time 3000000000\n',
    '/cg/memory/memory.limit_in_bytes': '536870912\n',
    '/cg/memory/memory.oom_control': 'oom_kill_disable 0\nunder_oom 0\noom_kill 2\n',
  };
  expect(read(files)).toEqual(limited);
  const unlimited = { '/cg/cpu/cpu.cfs_quota_us': '-1\n', '/cg/memory/memory.limit_in_bytes': '9223372036854771712\n' };
  expect(read({ ...files, ...unlimited })).toEqual({ throttledMs: 3000, oomKills: 2 });
});

test('v2 with the limits on an ancestor', () => {
  const files = {
    '/proc/self/cgroup': '0::/pod/job\n',
    '/proc/self/mountinfo': '46 36 0:42 / /cg rw,relatime shared:4 - cgroup2 cgroup2 rw,nsdelegate\n',
    '/cg/pod/job/cpu.max': 'max 100000\n',
    '/cg/pod/job/memory.max': 'max\n',
    '/cg/pod/job/memory.events': 'oom 0\noom_kill 2\noom_group_kill 0\n',
    '/cg/pod/cpu.max': '50000 100000\n',
    '/cg/pod/cpu.stat': 'usage_usec 9\nnr_throttled 60\nthrottled_usec 3000000\n',
    '/cg/pod/memory.max': '536870912\n',
    '/cg/pod/memory.events': 'oom_kill 7\n',
  };
  expect(read(files)).toEqual(limited);
});

test('without cgroups, there is no limit', () => {
  expect(read({})).toEqual({ throttledMs: 0, oomKills: 0 });
});
