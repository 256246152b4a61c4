import { Redis } from 'ioredis';

/**
 * Connects to the server in `REDIS_URL`. After a reconnect, ioredis resends every command that got no reply, so
 * Redis may execute any command twice.
 */
export function connectToRedis(options) {
  const redis = new Redis(process.env.REDIS_URL, {
    retryStrategy: () => 100,
    // Without a timeout, a connection that hangs is never replaced. It must exceed the workers' `drainDelay`.
    socketTimeout: 1500,
    ...options,
  });
  redis.on('error', (error) => console.error(`Redis: ${error.message}`));
  return redis;
}
