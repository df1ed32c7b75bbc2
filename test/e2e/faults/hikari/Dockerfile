# The image for HIKARI_IMAGE (test/e2e/run.ts)
FROM eclipse-temurin:25-jdk
ADD https://repo.maven.apache.org/maven2/com/zaxxer/HikariCP/7.1.0/HikariCP-7.1.0.jar /app/
ADD https://repo.maven.apache.org/maven2/com/mysql/mysql-connector-j/26.10.0/mysql-connector-j-26.10.0.jar /app/
ADD https://repo.maven.apache.org/maven2/org/slf4j/slf4j-api/2.0.20/slf4j-api-2.0.20.jar /app/
COPY Pool.java /app/
ENTRYPOINT ["java", "-cp", "/app/*", "/app/Pool.java"]
