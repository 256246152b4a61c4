# Debian's etcd and its C library in an otherwise empty image. The first stage uses the image that faultline builds.
FROM faultline-node AS debian
USER root
RUN apt-get update && apt-get install -y --no-install-recommends etcd-server
RUN mkdir /image && cp -L --parents /usr/bin/etcd $(ldd /usr/bin/etcd | grep -o '/[^ ]*') /image

FROM scratch
COPY --from=debian /image /
USER 65532
ENTRYPOINT ["/usr/bin/etcd"]
