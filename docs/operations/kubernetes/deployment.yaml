# Two pods without a volume, of which one leads the session. The inbox and the lease are in the application's database.
apiVersion: v1
kind: ConfigMap
metadata:
  name: telemetry
data:
  application.properties: |
    gobridge.mqtt.url=mqtts://broker.example.org
    gobridge.mqtt.username=telemetry
    gobridge.mqtt.client-id=telemetry
    gobridge.mqtt.preset=replicated
    spring.datasource.url=jdbc:postgresql://database.example.org/telemetry?socketTimeout=30
    spring.datasource.username=telemetry
    # Leave this out if your own migrations create the tables.
    gobridge.mqtt.jdbc.initialize-schema=always
    management.server.port=8081
    management.endpoints.web.exposure.include=health,prometheus,mqtt,mqttdeadletters
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: telemetry
spec:
  replicas: 2
  strategy:
    rollingUpdate:
      # An old pod stops only when a new one is ready, and so could take over.
      maxUnavailable: 0
  selector:
    matchLabels:
      app: telemetry
  template:
    metadata:
      labels:
        app: telemetry
    spec:
      # 25 s for handlers, up to 30 s for the requests of the web server, and 45 s to hand the session over.
      terminationGracePeriodSeconds: 100
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: telemetry
          image: registry.example.org/telemetry:1.0.0
          env:
            - name: SPRING_CONFIG_ADDITIONALLOCATION
              value: file:/config/
            - name: GOBRIDGE_MQTT_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: telemetry
                  key: password
            - name: SPRING_DATASOURCE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: telemetry
                  key: database-password
          ports:
            - name: http
              containerPort: 8080
            - name: management
              containerPort: 8081
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: management
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: management
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: config
              mountPath: /config
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: telemetry
        - name: tmp
          emptyDir: {}
---
# A drained node takes one pod at a time, so that one is there to lead.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: telemetry
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: telemetry
