import { type DatabaseDescriptor, homebrew } from '../descriptor.ts';
import { connectWithLogin } from './proxy-login.ts';

export const redis: DatabaseDescriptor = {
  title: 'Redis',
  programs: ['redis-server'],
  directories: homebrew('redis'),
  packages: { apt: 'redis-server', dnf: 'redis', brew: 'redis' },
  image: 'redis:7',
  probe: 'DBSIZE',
  osUser: 'redis',
  login: { user: 'default', database: '0' },
  setting: (key, value) => `${key} ${value === '' ? '""' : value}`,
  script: `
printf '%s\\n' 'appendonly yes' 'appendfsync always' 'save ""' "$@" "bind $host" "port $port" \\
  "requirepass $password" > server.conf
exec "$server" ./server.conf`,
  driver: () => import('./driver.ts'),
  protocol: 'redis',
  connectWithLogin,
  isInDebian: true,
  containerLogin(variable, words) {
    const password = words.includes('--requirepass')
      ? words[words.indexOf('--requirepass') + 1]
      : variable('REDIS_PASSWORD', 'VALKEY_PASSWORD');
    return { ...redis.login, password: password ?? '' };
  },
};

export const valkey: DatabaseDescriptor = {
  ...redis,
  title: 'Valkey',
  programs: ['valkey-server'],
  directories: homebrew('valkey'),
  packages: { apt: 'valkey-server', dnf: 'valkey', brew: 'valkey' },
  image: 'valkey/valkey:8',
  osUser: 'valkey',
  isInDebian: false,
};
