# shellcheck shell=bash
# A disposable Kubernetes, for the stage "kubernetes" and for tools/prove/kubernetes. Sourced from the top of the checkout.
#
# CI_KUBERNETES optionally names a program, such as .ci/kind, with these commands:
#   up                    starts a cluster, with its state in the directory KUBERNETES_STATE
#   load IMAGE [NAME...]  copies an image from the container engine, and gives it further names
#   run COMMAND...        runs a command that can reach the cluster, with kubectl, helm and KUBECONFIG
#   down                  stops the cluster and deletes its state
: "${CI_KUBERNETES:=../shared/tools/kubernetes}"

# One cluster for each checkout, so that a run can remove what a killed run has left behind.
KUBERNETES_STATE=/var/tmp/holdfast-kubernetes-$(pwd | cksum | cut -d ' ' -f 1)
export KUBERNETES_STATE

# The cluster may have no registry, so the nodes' image stands in for this one. Its base image must then contain curl.
export CURL_IMAGE=curlimages/curl:8.17.0

stop_cluster() { "$CI_KUBERNETES" down; }

start_cluster() { stop_cluster && "$CI_KUBERNETES" up; }

# Prints the options that direct the tests to the cluster, one on each line.
cluster_options() {
  echo "-Dholdfast.kubeconfig=$("$CI_KUBERNETES" run printenv KUBECONFIG)"
  echo "-Dholdfast.cluster-program=$CI_KUBERNETES"
}
