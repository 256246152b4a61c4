FROM scratch
COPY store /store
COPY --chown=65532 main.go /var/lib/store/
ENV GREETING=hello NODE_OPTIONS=--require=/missing.js
USER 65532
EXPOSE 4000
VOLUME /var/lib/store
ENTRYPOINT ["/store"]
CMD [":4000"]
