import { defineConfig } from 'faultline';
import postgres from './postgres.ts';
import redis from './redis.ts';

export default defineConfig({ systems: [postgres, redis] });
