import type Docker from 'dockerode';

/** Another clone may be about to use a more recent image. */
const minAgeMs = 3_600_000;
const ownTag = /^(localhost\/|docker\.io\/library\/)?faultline-(node|build):([\da-f]{12}|latest)$/;

/** Removes the unused images that faultline has built from older sources. */
export async function removeOutdatedImages(docker: Docker, nowMs: number): Promise<void> {
  const images = await docker.listImages({ filters: { label: ['faultline=image'] } });
  const used = new Set((await docker.listContainers({ all: true })).map(({ ImageID }) => ImageID));
  const outdated = images.filter(({ Id, Created }) => !used.has(Id) && nowMs - Created * 1000 > minAgeMs);
  for (const name of outdated.flatMap(ownNames))
    await docker
      .getImage(name)
      .remove()
      .catch((error: { readonly statusCode?: number }) => {
        // Another process has removed it, or has begun to use it.
        if (error.statusCode !== 404 && error.statusCode !== 409) throw error;
      });
}

/** Empty for a user's image, which inherits the labels if it is built `FROM faultline-node`. */
function ownNames({ Id, RepoTags, Labels }: Docker.ImageInfo): string[] {
  const tags = (RepoTags ?? []).filter((tag) => tag !== '<none>:<none>');
  if (tags.length > 0) return tags.every((tag) => ownTag.test(tag)) ? tags : [];
  // A result of `start.build` loses its tag to the next one. Only the node image and its heirs have this label.
  return Labels['faultline.sources'] === undefined ? [Id] : [];
}
