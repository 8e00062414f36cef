# A service mesh would otherwise infer plain HTTP from the name of the port.
apiVersion: v1
kind: Service
metadata:
  name: any
spec:
  ports:
    - port: 8080
      appProtocol: https
