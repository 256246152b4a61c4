/** What the tracer's rules need to know about an architecture. A test compares the numbers with the kernel's headers. */

/** The numbers on x86-64 and on arm64, which lacks some old calls. */
export const callNumbers = {
  adjtimex: [159, 171],
  alarm: [37],
  bind: [49, 200],
  chmod: [90],
  chown: [92],
  clock_adjtime: [305, 266],
  clock_gettime: [228, 113],
  clock_nanosleep: [230, 115],
  connect: [42, 203],
  copy_file_range: [326, 285],
  creat: [85],
  epoll_pwait: [281, 22],
  epoll_pwait2: [441, 441],
  epoll_wait: [232],
  fallocate: [285, 47],
  fchmod: [91, 52],
  fchmodat: [268, 53],
  fchmodat2: [452, 452],
  fchown: [93, 55],
  fchownat: [260, 54],
  fdatasync: [75, 83],
  fremovexattr: [199, 16],
  fsetxattr: [190, 7],
  fstat: [5, 80],
  fstatfs: [138, 44],
  fsync: [74, 82],
  ftruncate: [77, 46],
  futex: [202, 98],
  futex_wait: [455, 455],
  futex_waitv: [449, 449],
  futimesat: [261],
  getdents64: [217, 61],
  getitimer: [36, 102],
  getpeername: [52, 205],
  getsockopt: [55, 209],
  gettimeofday: [96, 169],
  io_getevents: [208, 4],
  io_pgetevents: [333, 292],
  io_setup: [206, 0],
  io_uring_enter: [426, 426],
  io_uring_setup: [425, 425],
  ioctl: [16, 29],
  lchown: [94],
  link: [86],
  linkat: [265, 37],
  lremovexattr: [198, 15],
  lsetxattr: [189, 6],
  lstat: [6],
  mkdir: [83],
  mkdirat: [258, 34],
  mknod: [133],
  mknodat: [259, 33],
  mmap: [9, 222],
  mprotect: [10, 226],
  mq_timedreceive: [243, 183],
  mq_timedsend: [242, 182],
  msync: [26, 227],
  nanosleep: [35, 101],
  newfstatat: [262, 79],
  open: [2],
  openat: [257, 56],
  openat2: [437, 437],
  pkey_mprotect: [329, 288],
  poll: [7],
  ppoll: [271, 73],
  pread64: [17, 67],
  preadv: [295, 69],
  preadv2: [327, 286],
  pselect6: [270, 72],
  pwrite64: [18, 68],
  pwritev: [296, 70],
  pwritev2: [328, 287],
  read: [0, 63],
  readv: [19, 65],
  removexattr: [197, 14],
  rename: [82],
  renameat: [264, 38],
  renameat2: [316, 276],
  rmdir: [84],
  rt_sigtimedwait: [128, 137],
  select: [23],
  semtimedop: [220, 192],
  sendfile: [40, 71],
  sendmmsg: [307, 269],
  sendmsg: [46, 211],
  sendto: [44, 206],
  setitimer: [38, 103],
  setsockopt: [54, 208],
  setxattr: [188, 5],
  splice: [275, 76],
  stat: [4],
  statx: [332, 291],
  symlink: [88],
  symlinkat: [266, 36],
  sync: [162, 81],
  sync_file_range: [277, 84],
  syncfs: [306, 267],
  sysinfo: [99, 179],
  time: [201],
  timer_gettime: [224, 108],
  timer_settime: [223, 110],
  timerfd_gettime: [287, 87],
  timerfd_settime: [286, 86],
  times: [100, 153],
  truncate: [76, 45],
  unlink: [87],
  unlinkat: [263, 35],
  utime: [132],
  utimensat: [280, 88],
  utimes: [235],
  write: [1, 64],
  writev: [20, 66],
} as const;

export type CallName = keyof typeof callNumbers;

interface Architecture {
  /** In `callNumbers`. */
  readonly column: 0 | 1;
  /** AUDIT_ARCH_* of linux/audit.h. */
  readonly auditCode: number;
}

const x64: Architecture = { column: 0, auditCode: 0xc000003e };
const arm64: Architecture = { column: 1, auditCode: 0xc00000b7 };

/** By the names of Node.js and of Docker. */
const architectures: Readonly<Record<string, Architecture>> = { x64, amd64: x64, arm64 };

export const architectureObstacle = (name: string = process.arch): string | undefined =>
  Object.hasOwn(architectures, name) ? undefined : `the tracer runs on x86-64 and arm64, and not on ${name}`;

export const architecture: Architecture = architectures[process.arch] ?? x64;

/** Stands for a call that this architecture lacks. Its rules have no effect. */
export const noCall = -1;

export const calls = Object.fromEntries(
  Object.entries(callNumbers).map(([name, numbers]) => [name, numbers[architecture.column] ?? noCall]),
) as Readonly<Record<CallName, number>>;
