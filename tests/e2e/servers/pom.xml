<!-- The libraries of a Pulsar broker, for servers.py. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>protoward</groupId>
  <artifactId>broker</artifactId>
  <version>1</version>
  <dependencyManagement>
    <dependencies>
      <!-- Pulsar is built with Gradle. Left alone, Maven picks Jackson modules that do not fit together. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>2.21.7</version>
        <type>pom</type><scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency>
      <groupId>org.apache.pulsar</groupId><artifactId>pulsar-broker</artifactId><version>5.0.1</version>
      <exclusions>
        <!-- Only for Pulsar Functions. -->
        <exclusion><groupId>org.apache.distributedlog</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
