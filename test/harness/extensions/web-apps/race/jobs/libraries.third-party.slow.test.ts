import { afterAll } from 'vitest';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { libraryGroups } from './suite.ts';
import { testGroups } from './test-groups.ts';

const store = temporaryStore();
afterAll(store.remove);

testGroups(libraryGroups, store.path);
