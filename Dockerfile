# One static binary on an empty base. Build it with BuildKit (the default of every
# current Docker):
#
#   docker build -t hadir:dev --build-arg COMMIT=$(git rev-parse HEAD) .
#   docker buildx build --platform linux/amd64,linux/arm64 -t hadir:dev .
#
# The program has its version from the source; VERSION only labels the image.
# The build stages run on the builder's own platform and compile for the target,
# so that nothing is emulated.

FROM --platform=$BUILDPLATFORM node:26-trixie-slim AS web
ARG NPM_CONFIG_REGISTRY
WORKDIR /src/ui
COPY ui/.npmrc ui/package.json ui/package-lock.json ./
RUN --mount=type=cache,target=/root/.npm npm ci
COPY ui/build.mjs ui/tsconfig.json ./
COPY ui/build ./build
COPY ui/css ./css
COPY ui/src ./src
RUN mkdir dist && npm run build && node build/licenses.mjs > /npm-licenses.txt

FROM --platform=$BUILDPLATFORM golang:1.27-trixie AS build
ARG GOPROXY
ARG GOSUMDB
ARG GONOSUMDB
ARG GOPRIVATE
WORKDIR /src
COPY . .
COPY --from=web /src/ui/dist ./ui/dist
ARG TARGETOS
ARG TARGETARCH
ARG COMMIT=
ARG SOURCE_DATE=
# -v prints each package, as progress. A compiler needs up to about 700 MiB, so no more run at
# once than fit into the free memory: Docker Desktop may have many cores, but only 2 GB.
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    jobs=$(($(sed -n 's/^MemAvailable: *\([0-9]*\).*/\1/p' /proc/meminfo) / 1024 / 700)) && \
    jobs=$((jobs < 1 ? 1 : jobs > $(nproc) ? $(nproc) : jobs)) && \
    CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH GOMEMLIMIT=700MiB \
    go build -v -p "$jobs" -trimpath -buildvcs=false -gcflags=all=-dwarf=false \
    -ldflags "-s -w -X main.commit=$COMMIT -X main.date=$SOURCE_DATE" \
    -o /out/hadir ./cmd/hadir
# An empty folder that belongs to the node: a new volume takes its owner from it.
# An installation keeps its data in /data, and the demo in /demo.
RUN mkdir /out/data
COPY --from=web /npm-licenses.txt /npm-licenses.txt
RUN --mount=type=cache,target=/go/pkg/mod \
    bash deploy/licenses.sh /npm-licenses.txt "$TARGETOS/$TARGETARCH" > /out/copyright

FROM gcr.io/distroless/static-debian13:nonroot
COPY --from=build --chown=65532:65532 /out/data /data
COPY --from=build --chown=65532:65532 /out/data /demo
COPY --from=build /out/hadir /usr/local/bin/hadir
COPY --from=build /out/copyright /usr/share/doc/hadir/copyright
ARG VERSION=dev
ARG COMMIT=
LABEL org.opencontainers.image.title="hadir" \
      org.opencontainers.image.description="Attendance that is never lost and never counted twice, on a cluster of nodes" \
      org.opencontainers.image.licenses="MIT AND Apache-2.0 AND BSD-2-Clause AND BSD-3-Clause AND CC0-1.0 AND ISC AND MPL-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$COMMIT"
ENV HADIR_DATA_DIR=/data
VOLUME /data
EXPOSE 8080 7400 7946 7946/udp
# The same variables as those of serve say where to ask.
HEALTHCHECK --interval=10s --timeout=4s --start-period=15s --retries=3 CMD ["/usr/local/bin/hadir", "health"]
ENTRYPOINT ["/usr/local/bin/hadir"]
CMD ["serve"]
