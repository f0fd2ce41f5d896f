<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.murmuration</groupId>
    <artifactId>murmuration-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>murmuration-example-demo-support</artifactId>
  <name>Murmuration: shared code of the demos</name>

  <properties>
    <unpublished>true</unpublished>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.murmuration</groupId>
      <artifactId>murmuration-cluster-bootstrap</artifactId>
    </dependency>
    <dependency>
      <groupId>io.murmuration</groupId>
      <artifactId>murmuration-testkit</artifactId>
    </dependency>
  </dependencies>
</project>
