import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { removeOutdatedImages } from '../../../../harness/environments/engine/outdated-images.ts';

const nowSeconds = 10_000;
const tag = 'faultline-node:0123456789ab';
const nodeImage = { Id: 'id', Created: 0, RepoTags: [tag], Labels: { 'faultline.sources': '0123456789ab' } };

test.each([
  ['an old node image', {}, [tag]],
  ['a superseded build', { RepoTags: ['<none>:<none>'], Labels: {} }, ['id']],
  ['a recent image', { Created: nowSeconds - 60 }, []],
  ['the image of a container', { Id: 'used' }, []],
  ["a user's image that inherits the labels", { RepoTags: ['shop:latest'] }, []],
  ['the same without a tag', { RepoTags: null }, []],
  ['a node image that the user has tagged', { RepoTags: [tag, 'shop:base'] }, []],
])('only outdated images of faultline are removed: %s', async (_, fields, expected) => {
  const removed: string[] = [];
  const docker = {
    listImages: async () => [{ ...nodeImage, ...fields }],
    listContainers: async () => [{ ImageID: 'used' }],
    getImage: (name: string) => ({ remove: async () => removed.push(name) }),
  };
  await removeOutdatedImages(docker as unknown as Docker, nowSeconds * 1000);
  expect(removed).toEqual(expected);
});
