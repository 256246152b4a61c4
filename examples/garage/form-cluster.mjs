// Connects the nodes, assigns each a share of the data, and creates a key and a bucket. It can be repeated.
const nodes = JSON.parse(process.argv[2]);
const accessKeyId = 'GK000000000000000000000001';

async function admin(node, call, body) {
  const response = await fetch(`http://${node.addresses.admin}/v2/${call}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: { authorization: `Bearer ${process.env.TOKEN}` },
    body: JSON.stringify(body),
  });
  // 409: an earlier attempt has created it.
  if (!response.ok && response.status !== 409) throw new Error(`${call}: ${await response.text()}`);
  return response.json();
}

const [first] = nodes;
const roles = [];
for (const node of nodes) {
  const [id] = Object.keys((await admin(node, 'GetNodeInfo?node=self')).success);
  if (node !== first) await admin(first, 'ConnectClusterNodes', [`${id}@${node.peer}`]);
  roles.push({ id, zone: node.name, capacity: 1e9, tags: [] });
}
if ((await admin(first, 'GetClusterLayout')).version === 0) {
  await admin(first, 'UpdateClusterLayout', { roles });
  await admin(first, 'ApplyClusterLayout', { version: 1 });
}
await admin(first, 'ImportKey', { accessKeyId, secretAccessKey: process.env.SECRET });
await admin(first, 'CreateBucket', { globalAlias: 'bucket' });
const bucket = await admin(first, 'GetBucketInfo?globalAlias=bucket');
await admin(first, 'AllowBucketKey', { bucketId: bucket.id, accessKeyId, permissions: { read: true, write: true } });
