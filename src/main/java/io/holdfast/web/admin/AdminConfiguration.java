package io.holdfast.web.admin;

import io.holdfast.web.admin.ClusterController.ClusterStatusView;
import io.holdfast.web.openapi.ApiDocs;
import io.holdfast.web.openapi.OperationDocs;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Describes the operations of this package in the OpenAPI document. */
@Configuration(proxyBeanMethods = false)
class AdminConfiguration {

    @Bean
    ApiDocs clusterDocs() {
        return ApiDocs.of(
                OperationDocs.of("getCluster", ClusterStatusView.class).needsNoMajority(),
                OperationDocs.of("getClusterLoad", LoadResponses.LoadView.class).needsNoMajority(),
                OperationDocs.of("getClusterCapacity", CapacityView.class).needsNoMajority(),
                OperationDocs.of("verifyCluster", VerificationController.VerificationView.class)
                        .unfenced(),
                OperationDocs.of("getBackup"));
    }

    @Bean
    ApiDocs definitionsDocs() {
        return ApiDocs.of(
                OperationDocs.of("exportDefinitions", DefinitionsFile.class),
                OperationDocs.of("planDefinitions", DefinitionsPlan.class).unfenced());
    }
}
