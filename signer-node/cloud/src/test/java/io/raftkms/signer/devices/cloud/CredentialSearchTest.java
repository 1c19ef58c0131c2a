package io.raftkms.signer.devices.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.devices.cloud.AwsFaults.CredentialSearch;
import org.junit.jupiter.api.Test;

/** With texts of the SDK 2.59. */
class CredentialSearchTest {
    private static final String PLACES = "Unable to load credentials from any of the providers in the chain"
            + " AwsCredentialsProviderChain(credentialsProviders=[SystemPropertyCredentialsProvider(),"
            + " EnvironmentVariableCredentialsProvider(), WebIdentityTokenFileCredentialsProvider(),"
            + " ProfileCredentialsProvider(profileName=v), ContainerCredentialsProvider(),"
            + " InstanceProfileCredentialsProvider()]) : [";
    private static final String NO_KEY =
            "SystemPropertyCredentialsProvider(): Unable to load credentials from system settings. Access key must be"
                    + " specified either via environment variable (AWS_ACCESS_KEY_ID) or system property, ";
    private static final String NO_POD = "WebIdentityTokenFileCredentialsProvider(): Either the environment variable"
            + " AWS_WEB_IDENTITY_TOKEN_FILE or the javaproperty aws.webIdentityTokenFile must be set., ";
    private static final String NO_PROFILE = "ProfileCredentialsProvider(profileName=default): Profile file contained"
            + " no credentials for profile 'default': ProfileFile(sections=[]), ";
    private static final String NO_TASK = "ContainerCredentialsProvider(): Cannot fetch credentials from container -"
            + " neither AWS_CONTAINER_CREDENTIALS_FULL_URI or AWS_CONTAINER_CREDENTIALS_RELATIVE_URI environment"
            + " variables are set., ";
    private static final String OFF =
            "InstanceProfileCredentialsProvider(): IMDS credentials have been disabled by environment variable]";
    private static final String PROFILES = "ProfileFile(sections=[profiles], profiles=[Profile(name=v,"
            + " properties=[role_arn, source_profile]), Profile(name=s, properties=[aws_access_key_id])])";

    @Test
    void placesThatNobodyHasSetUpAreNoFailure() {
        assertThat(CredentialSearch.failures(PLACES + NO_KEY + NO_POD + NO_PROFILE + NO_TASK + OFF))
                .isEmpty();
    }

    @Test
    void metadataServiceThatDoesNotAnswerIsNamed() {
        String silent = "InstanceProfileCredentialsProvider(): Failed to load credentials from IMDS.]";

        assertThat(CredentialSearch.failures(PLACES + NO_KEY + NO_POD + NO_PROFILE + NO_TASK + silent))
                .isEqualTo("Failed to load credentials from IMDS.");
    }

    @Test
    void refusedRoleOfAProfileIsNamedWithoutTheProfiles() {
        String refused = "ProfileCredentialsProvider(profileName=v, profileFile=" + PROFILES + "): User: u is not"
                + " authorized to perform: sts:AssumeRole (Service: Sts, Status Code: 403), ";

        assertThat(CredentialSearch.failures(PLACES + NO_KEY + NO_POD + refused + NO_TASK + OFF))
                .isEqualTo("User: u is not authorized to perform: sts:AssumeRole (Service: Sts, Status Code: 403)");
    }

    @Test
    void missingProfileIsNamed() {
        String missing = "ProfileCredentialsProvider(profileName=v): Profile file contained no credentials for profile"
                + " 'v': " + PROFILES + ", ";

        assertThat(CredentialSearch.failures(PLACES + NO_KEY + NO_POD + missing + NO_TASK + OFF))
                .isEqualTo("Profile file contained no credentials for profile 'v'");
    }

    @Test
    void placeThatHasWorkedBeforeFailsAlone() {
        assertThat(CredentialSearch.failures("Rate exceeded (Service: Sts, Status Code: 400)"))
                .isEqualTo("Rate exceeded (Service: Sts, Status Code: 400)");
    }

    @Test
    void tokensAreNotShown() {
        String token = "IQoJb3JpZ2luX2VjE/+=".repeat(20);

        assertThat(CredentialSearch.failures("The token " + token + " is bad\nx-amz-security-token:short"))
                .isEqualTo("The token (a token) is bad");
    }
}
