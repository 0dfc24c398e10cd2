# syntax=docker/dockerfile:1
# Parlor as an image: one binary, no shell, no package manager, nobody's account but `nonroot`.
#
#   docker build -f deploy/Dockerfile -t parlor .        (from the top of the checkout)
#   docker run --rm --read-only -p 127.0.0.1:8000:8000 -v parlor:/data parlor
#
# Which role it plays is its argument: `parlor run gateway ..`; left out, everything in one process.

# --- the binary -----------------------------------------------------------------------------------
FROM rust:1.100-trixie AS build
WORKDIR /src
# The whole checkout, because the program embeds worlds, lessons, runbooks and the page.
COPY . .
# What was compiled before, dependencies above all, is kept between builds.
RUN --mount=type=cache,target=/usr/local/cargo/registry \
    --mount=type=cache,target=/src/target \
    cargo build --profile dist --locked --package parlor --features kafka-tls \
    && install -D target/dist/parlor /out/parlor
# The one library that the base below lacks.
RUN install -D -t /out/lib /usr/lib/*-linux-gnu/libz.so.1
# COPY keeps links and permissions only for what is inside the directory that it copies.
RUN mkdir /out/bin /out/top && ln -s /parlor /out/bin/parlor && mkdir -m 700 /out/top/data

# --- what runs ------------------------------------------------------------------------------------
# glibc, libgcc and OpenSSL's libraries, certificates, and an account without rights.
FROM gcr.io/distroless/cc-debian13:nonroot
COPY --from=build /out/lib/ /usr/lib/parlor/
COPY --from=build /out/parlor /parlor
# With this link, `docker exec CONTAINER parlor ..` finds the program.
COPY --from=build /out/bin/ /usr/local/bin/
# A new volume that is mounted at /data gets the owner and the permissions of that directory.
COPY --from=build --chown=65532:65532 /out/top/ /
COPY LICENSE-MIT LICENSE-APACHE /licenses/
# `container` makes the program's messages give advice that works in one.
ENV container=oci \
    LD_LIBRARY_PATH=/usr/lib/parlor \
    PARLOR_LISTEN=0.0.0.0:8000 \
    PARLOR_DATA_DIR=/data \
    PARLOR_LOG_FORMAT=json
USER 65532:65532
EXPOSE 8000
HEALTHCHECK --interval=10s --timeout=6s --start-period=5m --retries=3 \
    CMD ["/parlor", "ready", "--url", "http://127.0.0.1:8000"]
ENTRYPOINT ["/parlor"]
CMD ["up"]
