/** The machine that nodes see. It is the same on every host, so that a seed replays anywhere. */
import type { SimulatedProcess } from '../simulated-process.ts';

const mebibyte = 1024 * 1024;

export const hostName = 'faultline';
export const temporaryDirectory = '/faultline/tmp';
export const user = { uid: 1000, gid: 1000, username: 'faultline', homedir: temporaryDirectory, shell: '/bin/sh' };
export const memory = {
  total: 16_384 * mebibyte,
  free: 8192 * mebibyte,
  heapLimit: 4096 * mebibyte,
  process: {
    rss: 64 * mebibyte,
    heapTotal: 32 * mebibyte,
    heapUsed: 16 * mebibyte,
    external: mebibyte,
    arrayBuffers: 0,
  },
};
export const cpuCount = 4;
const loopback = { mac: '00:00:00:00:00:00', internal: true };

export function osMembers(node: SimulatedProcess): object {
  const members = {
    hostname: () => hostName,
    tmpdir: () => temporaryDirectory,
    homedir: () => user.homedir,
    userInfo: () => ({ ...user }),
    release: () => '6.1.0',
    version: () => '#1 SMP',
    totalmem: () => memory.total,
    freemem: () => memory.free,
    loadavg: () => [0, 0, 0],
    uptime: () => 1000 + Math.floor(node.loop.nowNs() / 1e7) / 100,
    availableParallelism: () => cpuCount,
    getPriority: () => 0,
    setPriority: () => undefined,
    cpus: () =>
      Array.from({ length: cpuCount }, () => ({
        model: 'Simulated CPU',
        speed: 3000,
        times: { user: 1000, nice: 0, sys: 1000, idle: 998_000, irq: 0 },
      })),
    networkInterfaces: () => ({
      lo: [{ address: '127.0.0.1', netmask: '255.0.0.0', family: 'IPv4', ...loopback, cidr: '127.0.0.1/8' }],
    }),
  };
  // Node's functions convert to their result, as in `${os.hostname}`.
  for (const member of Object.values(members)) Object.assign(member, { [Symbol.toPrimitive]: member });
  return members;
}

export function heapStatistics(): object {
  const { heapTotal, heapUsed, external } = memory.process;
  return {
    total_heap_size: heapTotal,
    total_heap_size_executable: 0,
    total_physical_size: heapTotal,
    total_available_size: memory.heapLimit - heapUsed,
    used_heap_size: heapUsed,
    heap_size_limit: memory.heapLimit,
    malloced_memory: 0,
    peak_malloced_memory: 0,
    does_zap_garbage: 0,
    number_of_native_contexts: 1,
    number_of_detached_contexts: 0,
    total_global_handles_size: 0,
    used_global_handles_size: 0,
    external_memory: external,
  };
}
