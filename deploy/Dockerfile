# An image of the starter service and the murmuration command. Build it in the root of the repository:
#
#   mvn -q install -DskipTests && mvn -q -f examples/starter package
#   docker build -f deploy/Dockerfile -t inventory:1.0 .
#
# For your own service, change the first two COPY lines and the name of the jar in the others.
FROM eclipse-temurin:25-jre

RUN useradd --system --uid 10001 --user-group --no-log-init murmuration \
    && install -d -o murmuration -g murmuration /data

COPY examples/starter/target/lib/ /app/lib/
COPY examples/starter/target/inventory.jar /app/
COPY cluster-bootstrap/target/murmuration-cluster-bootstrap-*-cli.jar /app/murmuration.jar
# Shortens each start. docs/operations/tuning.md explains it.
RUN java -cp /app/inventory.jar io.murmuration.bootstrap.ClassArchive /app/jvm.options

USER 10001
VOLUME /data
# A subdirectory, because the root of a volume can contain lost+found.
ENV MURMURATION_DATA_DIR=/data/node
ENV MURMURATION_BIND=0.0.0.0
# By default, glibc keeps freed native memory in up to eight arenas for each core of the host.
ENV MALLOC_ARENA_MAX=2
# RocksDB replaces its unpacked library there. By default, each killed process would leave a copy.
ENV ROCKSDB_SHAREDLIB_DIR=/tmp
# The service's API, Pekko remoting and Pekko Management.
EXPOSE 8081 17355 7626

# 60% suits a memory limit of 2 GiB or more. docs/operations/memory.md has the formula.
# With -XX:+ExitOnOutOfMemoryError, one command that asks for too much memory would end each leader in turn.
# The exec form makes the JVM process 1, so that SIGTERM shuts the node down gracefully.
ENTRYPOINT ["java", "@/app/jvm.options", "-XX:MaxRAMPercentage=60", "-Dinventory.http.host=0.0.0.0", \
            "-jar", "/app/inventory.jar"]
