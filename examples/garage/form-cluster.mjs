// Usage: form-cluster.mjs NODES [NODE]. It can be repeated.
// Connects the nodes, assigns each a share of the data, and creates a key and a bucket. With NODE, it only connects that one.
const nodes = JSON.parse(process.argv[2]);
const restarted = nodes.find(({ name }) => name === process.argv[3]);
const accessKeyId = 'GK000000000000000000000001';

async function admin(node, call, body) {
  const response = await fetch(`http://${node.addresses.admin}/v2/${call}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { authorization: `Bearer ${process.env.TOKEN}` },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(2000),
  });
  // 409: an earlier attempt has created it.
  if (!response.ok && response.status !== 409) throw new Error(`${call}: ${await response.text()}`);
  return response.json();
}

const idOf = async (node) => Object.keys((await admin(node, 'GetNodeInfo?node=self')).success)[0];

async function connect(node) {
  const others = nodes.filter((other) => other !== node);
  const peers = await Promise.all(others.map(async (other) => `${await idOf(other)}@${other.peer}`));
  const failure = (await admin(node, 'ConnectClusterNodes', peers)).find(({ success }) => !success);
  if (failure) throw new Error(failure.error);
}

async function form([first]) {
  await connect(first);
  if ((await admin(first, 'GetClusterLayout')).version === 0) {
    const roleOf = async (node) => ({ id: await idOf(node), zone: node.name, capacity: 1e9, tags: [] });
    await admin(first, 'UpdateClusterLayout', { roles: await Promise.all(nodes.map(roleOf)) });
    await admin(first, 'ApplyClusterLayout', { version: 1 });
  }
  await admin(first, 'ImportKey', { accessKeyId, secretAccessKey: process.env.SECRET });
  await admin(first, 'CreateBucket', { globalAlias: 'bucket' });
  const bucket = await admin(first, 'GetBucketInfo?globalAlias=bucket');
  await admin(first, 'AllowBucketKey', { bucketId: bucket.id, accessKeyId, permissions: { read: true, write: true } });
}

await (restarted ? connect(restarted) : form(nodes));
