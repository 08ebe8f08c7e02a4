# docker build -t synod .
# docker run -it --rm --user "$(id -u):$(id -g)" -e TERM -e COLORTERM -e SYNOD_STATE_DIR=.synod -v "$PWD:/work" synod
#
# The current directory is there for scripts, lessons and your own server, and its folder .synod keeps your progress.
# To keep the progress in a volume instead, run as root with `-v synod-state:/state` and without SYNOD_STATE_DIR.
FROM rust:1.100-slim-bookworm AS build
WORKDIR /synod
COPY . .
RUN cargo build --profile dist --locked
RUN bash .ci/notices "$(rustc --print host-tuple)" >THIRD-PARTY-NOTICES.txt

FROM debian:bookworm-slim
# For `synod try "python3 raft.py"`.
RUN apt-get update && apt-get install -y --no-install-recommends python3 && rm -rf /var/lib/apt/lists/*
ENV LANG=C.UTF-8 SYNOD_STATE_DIR=/state
COPY --from=build /synod/target/dist/synod /usr/local/bin/
COPY --from=build /synod/LICENSE-APACHE /synod/LICENSE-MIT /synod/THIRD-PARTY-NOTICES.txt /usr/share/doc/synod/
WORKDIR /work
ENTRYPOINT ["synod"]
