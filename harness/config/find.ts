import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

export const defaultSystemFile = 'faultline.yaml';

const fileNames = ['ts', 'mts', 'js', 'mjs'].map((extension) => `faultline.config.${extension}`);

/** Whether `path` is a config that is found in the working directory without `--config`. */
export const isConfigName = (path: string): boolean => fileNames.includes(relative('', resolve(path)));

export const configIn = (directory: string): string | undefined =>
  fileNames.map((name) => join(directory, name)).find((path) => existsSync(path));
