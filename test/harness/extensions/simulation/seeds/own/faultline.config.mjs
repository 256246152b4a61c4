import { defineConfig, defineSystem } from 'faultline';
import { systemNamed } from './systems.ts';

export default defineConfig({
  systems: ['correct', 'drifts', 'spawns', 'forgets', 'addon'].map((name) => systemNamed(defineSystem, name)),
});
